package postrider

import "sync"

// slots limits the transactions of a client's handlers. If they held all connections of the pool,
// none of them could query it.
type slots struct {
	once  sync.Once
	mutex sync.Mutex
	free  int
	line  []*slotWait
}

type slotWait struct {
	place int64
	// ready is closed when a slot has been handed over.
	ready chan struct{}
}

// ask takes a slot and returns nil, or joins the line. A job that was recalled keeps its place.
func (s *slots) ask(attempt *Attempt) *slotWait {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.free > 0 {
		s.free--
		return nil
	}
	wait, at := &slotWait{ready: make(chan struct{})}, len(s.line)
	if run := attempt.run; run != nil && run.Place != 0 && !attempt.hasTransacted.Load() {
		wait.place, at = run.Place, 0
		for at < len(s.line) && s.line[at].place <= wait.place {
			at++
		}
	} else if run != nil {
		wait.place = run.ID
	}
	s.line = append(s.line, nil)
	copy(s.line[at+1:], s.line[at:])
	s.line[at] = wait
	return wait
}

// leave passes the slot on if it has been handed over meanwhile.
func (s *slots) leave(wait *slotWait) {
	s.mutex.Lock()
	for at, other := range s.line {
		if other == wait {
			s.line = append(s.line[:at], s.line[at+1:]...)
			s.mutex.Unlock()
			return
		}
	}
	s.mutex.Unlock()
	s.give()
}

func (s *slots) give() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if len(s.line) == 0 {
		s.free++
		return
	}
	close(s.line[0].ready)
	s.line = s.line[1:]
}
