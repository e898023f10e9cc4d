package postrider

import "sync"

// slots limits the transactions of a client's handlers. If they held all connections of the pool,
// none of them could query it. One of many stores holds at most twice as many slots as it leaves free,
// plus one. If its transactions hang, the other stores go on. For the same reason, a subscriber holds
// at most four times as many as it leaves free, or one.
type slots struct {
	once  sync.Once
	mutex sync.Mutex
	free  int
	// held counts for each store and for each subscriber, so its keys have only one of the two.
	held map[slotOwner]int
	line []*slotWait
}

type slotOwner struct {
	// store is empty unless several stores share the pool.
	store string
	// subscriber is empty for other jobs, and for a worker's only subscriber.
	subscriber string
}

type slotWait struct {
	place int64
	owner slotOwner
	// ready is closed when a slot has been handed over.
	ready chan struct{}
}

// ask takes a slot and returns nil, or joins the line. A job that was recalled keeps its place.
func (s *slots) ask(attempt *Attempt) *slotWait {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	owner := attempt.slotOwner()
	if s.admit(owner) {
		return nil
	}
	wait, at := &slotWait{owner: owner, ready: make(chan struct{})}, len(s.line)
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
	s.give(wait.owner)
}

func (s *slots) give(owner slotOwner) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.count(owner, -1)
	for at := 0; s.free > 0 && at < len(s.line); {
		if !s.admit(s.line[at].owner) {
			at++
			continue
		}
		close(s.line[at].ready)
		copy(s.line[1:], s.line[:at])
		s.line = s.line[1:]
	}
}

// admit takes a slot if the owner may have one. It needs the mutex.
func (s *slots) admit(owner slotOwner) bool {
	left := s.free - 1
	if left < 0 || owner.store != "" && s.held[slotOwner{store: owner.store}] > 2*left {
		return false
	}
	held := s.held[slotOwner{subscriber: owner.subscriber}]
	if owner.subscriber != "" && held > 0 && held >= 4*left {
		return false
	}
	s.count(owner, 1)
	return true
}

func (s *slots) count(owner slotOwner, taken int) {
	s.free -= taken
	s.held[slotOwner{store: owner.store}] += taken
	s.held[slotOwner{subscriber: owner.subscriber}] += taken
}

func (a *Attempt) slotOwner() slotOwner {
	var owner slotOwner
	if a.layout == "one_database" {
		owner.store = a.Store.Name
	}
	if a.sharesPool {
		owner.subscriber = a.Name
	}
	return owner
}
