package postrider

import (
	"context"
	"reflect"
	"regexp"
	"runtime"
	"time"
)

// This file has the frames started, waiting and recall.

// reportInterval lets a short attempt end without any of them.
const reportInterval = 20 * time.Millisecond

var errNotStarted error = &outcome{kind: "snooze", code: "not_started", delay: time.Millisecond}

// startState is guarded by session.mutex.
type startState struct {
	isWaiting, isReported bool
	// recall is closed to end a wait for the first transaction.
	recall chan struct{}
}

// transactionalName matches the handlers that this package's wrappers return, since functions cannot be
// compared. The wrappers are never inlined, which would give those handlers the name of their caller.
var transactionalName = regexp.MustCompile(`^` + regexp.QuoteMeta(reflect.TypeFor[Event]().PkgPath()) +
	`\.(\(\*Client\[.*\]\)\.)?(Inbox|MessageInbox|SagaStep)(\[.*\])?\.func1$`)

// recallableIfTransactional lets Postrider recall the attempts of handler if the application has given the
// result of Inbox or SagaStep. A function of its own around those may already have done something.
func recallableIfTransactional(given any, handler Handler) Handler {
	if !transactionalName.MatchString(runtime.FuncForPC(reflect.ValueOf(given).Pointer()).Name()) {
		return handler
	}
	return func(ctx context.Context, attempt *Attempt) error {
		attempt.isRecallable.Store(true)
		return handler(ctx, attempt)
	}
}

// noteStart needs the mutex.
func (s *session) noteStart(attempt *Attempt) {
	if len(s.unreported) == 0 {
		time.AfterFunc(reportInterval, s.reportStarts)
	}
	s.unreported = append(s.unreported, attempt.run.ID)
}

func (s *session) reportStarts() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.report(s.unreported...)
	s.unreported = s.unreported[:0]
}

// report needs the mutex, so that the frames about one attempt keep their order.
func (s *session) report(ids ...int64) {
	started, waiting := &outgoing{Type: "started"}, &outgoing{Type: "waiting"}
	for _, id := range ids {
		attempt := s.running[id]
		if attempt == nil {
			continue
		} else if attempt.start.isReported = true; attempt.start.isWaiting {
			waiting.IDs = append(waiting.IDs, id)
		} else {
			started.IDs = append(started.IDs, id)
		}
	}
	for _, message := range []*outgoing{started, waiting} {
		if len(message.IDs) > 0 {
			s.enqueue(message)
		}
	}
}

func (s *session) setWaiting(attempt *Attempt, isWaiting bool) (recall <-chan struct{}) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	attempt.start.isWaiting, attempt.start.recall = isWaiting, nil
	if isWaiting && attempt.isRecallable.Load() {
		attempt.start.recall = make(chan struct{})
	}
	if attempt.start.isReported {
		s.report(attempt.run.ID)
	}
	return attempt.start.recall
}

// giveBack needs the session's mutex. It does nothing unless the attempt waits and can be recalled.
func (s *startState) giveBack() {
	if s.recall != nil {
		close(s.recall)
		s.recall = nil
	}
}
