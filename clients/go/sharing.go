package postrider

import (
	"context"
	"errors"
	"strings"
	"sync"
	"time"
)

// This file runs the handlers of several messages in one transaction, if Postrider allows that for
// each of them. Messages that arrive while a transaction runs form the next group, which the first of
// them leads. If anything fails, each message runs again in a transaction of its own.

// maxGroupWait is the time after which a group starts beside the previous one.
const maxGroupWait = 100 * time.Millisecond

var errReceiptExists = errors.New("postrider: one of the messages already has a receipt")

// inboxMember is an attempt under Inbox.
type inboxMember[Tx any] struct {
	ctx     context.Context
	attempt *Attempt
	handler func(Tx) error
}

type messageGroup[Tx any] struct {
	members []inboxMember[Tx]
	// These two are set before ended is closed.
	isCommitted bool
	blamed      *blamedError
	ended       chan struct{}
}

// groupLine has the groups of one client.
type groupLine[Tx any] struct {
	mutex     sync.Mutex
	forming   *messageGroup[Tx]
	lastEnded chan struct{}
}

// join returns to a leader when its group is complete, and to all others at once.
func (l *groupLine[Tx]) join(own inboxMember[Tx]) (joined *messageGroup[Tx], leads bool) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if l.forming != nil {
		l.forming.members = append(l.forming.members, own)
		return l.forming, false
	}
	joined = &messageGroup[Tx]{members: []inboxMember[Tx]{own}, ended: make(chan struct{})}
	previous := l.lastEnded
	l.forming, l.lastEnded = joined, joined.ended
	if previous != nil {
		l.mutex.Unlock()
		timer := time.NewTimer(maxGroupWait)
		select {
		case <-previous:
		case <-timer.C:
		}
		timer.Stop()
		l.mutex.Lock()
	}
	l.forming = nil
	return joined, true
}

// mayShare needs PostgreSQL, because elsewhere a handler could commit the receipts of messages that
// have not run.
func (c *Client[Tx]) mayShare(attempt *Attempt) bool {
	return attempt.run != nil && attempt.run.Share && attempt.layout == "" &&
		attempt.isRecallable.Load() && c.driver.Dialect == Postgres
}

// share runs the message together with others, or else alone.
func (c *Client[Tx]) share(own inboxMember[Tx]) error {
	own.attempt.run.Share = false // An Inbox that its handler calls runs alone.
	joined, leads := c.groups.join(own)
	if leads && len(joined.members) == 1 {
		defer close(joined.ended)
		return c.once(own)
	} else if leads {
		go c.runGroup(joined) // A handler that panics or ends its goroutine must not fail the leader.
	}
	if <-joined.ended; joined.isCommitted {
		return nil
	} else if joined.blamed != nil && joined.blamed.attempt == own.attempt {
		return joined.blamed.error
	}
	err := c.once(own)
	if err != nil && own.ctx.Err() != nil { // The group has used up its time.
		return own.ctx.Err()
	}
	return err
}

func (c *Client[Tx]) runGroup(joined *messageGroup[Tx]) {
	cause := "a panic"
	defer func() {
		_ = recover() // It happens again when the message runs alone.
		if session, isInWorker := joined.members[0].attempt.session.(*session); isInWorker && !joined.isCommitted {
			session.worker.logf("A transaction of %d messages has failed with %s, so each runs again alone.",
				len(joined.members), cause)
		}
		close(joined.ended)
	}()
	if err := c.once(joined.members...); err != nil {
		cause = typeOfCause(err)
		errors.As(err, &joined.blamed)
	} else {
		joined.isCommitted = true
	}
}

// claimAll fails unless all receipts are new.
func (s *statements) claimAll(receipts []receipt) {
	var values []any
	for _, r := range receipts {
		values = append(values, r.consumer, r.source, r.messageID, r.contentHash)
	}
	claimed := s.query("INSERT INTO @inbox_receipts (consumer, source, message_id, content_hash) VALUES (?, ?, ?, ?)"+
		strings.Repeat(", (?, ?, ?, ?)", len(receipts)-1)+" ON CONFLICT DO NOTHING RETURNING 1", values...)
	if len(claimed) != len(receipts) {
		s.fail(errReceiptExists)
	}
}
