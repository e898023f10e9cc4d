package postrider

import "sync"

// slots limits the transactions of a client's handlers. If they held all connections of the pool,
// none of them could query it. One of many stores holds at most twice as many slots as it leaves free,
// plus one. If its transactions hang, the other stores go on.
type slots struct {
	once  sync.Once
	mutex sync.Mutex
	free  int
	held  map[string]int
	line  []*slotWait
}

type slotWait struct {
	place int64
	store string
	// ready is closed when a slot has been handed over.
	ready chan struct{}
}

// ask takes a slot and returns nil, or joins the line. A job that was recalled keeps its place.
func (s *slots) ask(attempt *Attempt) *slotWait {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	store := attempt.storeInPool()
	if s.admit(store) {
		return nil
	}
	wait, at := &slotWait{store: store, ready: make(chan struct{})}, len(s.line)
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
	s.give(wait.store)
}

func (s *slots) give(store string) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.free++
	s.held[store]--
	for at := 0; s.free > 0 && at < len(s.line); {
		if !s.admit(s.line[at].store) {
			at++
			continue
		}
		close(s.line[at].ready)
		copy(s.line[1:], s.line[:at])
		s.line = s.line[1:]
	}
}

// admit takes a slot if the store may have one. It needs the mutex.
func (s *slots) admit(store string) bool {
	if s.free == 0 || store != "" && s.held[store] > 2*(s.free-1) {
		return false
	}
	s.free--
	s.held[store]++
	return true
}

// storeInPool is empty unless several stores share the pool.
func (a *Attempt) storeInPool() string {
	if a.layout != "one_database" {
		return ""
	}
	return a.Store.Name
}
