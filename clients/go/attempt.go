package postrider

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

const (
	maxCheckpointBytes = 64 << 10
	maxResultBytes     = 256 << 10
)

// Attempt is one run of a handler, together with the job's or the message's event.
type Attempt struct {
	Event
	// Number counts from 1. IsLast is true if a failure would be final.
	Number int
	IsLast bool
	// JobID is the same in every attempt of a job, and empty for a message.
	JobID string
	// Checkpoint is what an earlier attempt has saved with Update.
	Checkpoint string
	// Topic is a message's topic, subject, routing key, stream or queue. It is empty for a job.
	Topic string
	// Properties is what the broker says about a message, such as its partition or correlation_id.
	Properties map[string]string
	// Name and Queue are those of the job. They are empty for a message.
	Name, Queue string
	// Store is the job's store. It is zero unless the configuration has many.
	Store Store

	run       *frame
	worker    *Worker
	session   updateReceiver
	context   *attemptContext
	held      atomic.Pointer[heldProgress]
	result    atomic.Pointer[jobResult]
	oneUpdate sync.Mutex
	state     chan *frame // receives the answer to the update in flight; guarded by session.mutex
	start     startState
	// layout and keepsTables are those of the storeScope.
	layout      string
	keepsTables bool
	// sharesPool is true for the job of one of several subscribers.
	sharesPool bool
	// isRecallable is true if none of the job's own code runs before its first transaction.
	isRecallable, hasTransacted atomic.Bool
}

// updateReceiver is the session with Postrider, or what replaces it in a test.
type updateReceiver interface {
	ask(attempt *Attempt, update *outgoing) *frame
}

func attemptOf(run *frame, receiver updateReceiver) *Attempt {
	event, body := &run.Event, run.Event.PayloadBase64
	if body == nil {
		body = []byte(event.Payload)
	}
	aggregate := Aggregate{event.AggregateType, event.AggregateID}
	return &Attempt{
		Event:  Event{event.ID, event.Type, aggregate, event.ContentType, event.Headers, body},
		Number: run.Attempt, IsLast: run.LastAttempt, JobID: run.DeliveryID, Checkpoint: run.Checkpoint,
		Topic: event.Topic, Properties: event.Properties, Name: run.Job, Queue: run.Queue,
		Store: run.Store, run: run, session: receiver,
	}
}

// Update holds what Attempt.Update reports. A field with the zero value changes nothing.
type Update struct {
	Percent int
	Note    string
	// Checkpoint is a string of at most 64 KiB for the next attempt.
	Checkpoint string
	// Extend moves the deadline to this long from now.
	Extend time.Duration
}

// Update reports progress, saves a checkpoint or extends the timeout. It returns context.Canceled
// if the handler should stop, because it was cancelled or another attempt has replaced it.
func (a *Attempt) Update(update Update) error {
	if len(update.Checkpoint) > maxCheckpointBytes {
		return invalid("a checkpoint can have at most 64 KiB")
	} else if a.session == nil {
		return nil // A test has written the attempt as a literal.
	}
	if held := a.held.Load(); held != nil && held.keep(&update) {
		return held.stopped()
	}
	a.oneUpdate.Lock()
	defer a.oneUpdate.Unlock()
	state := a.session.ask(a, &outgoing{Type: "update", ID: &a.run.ID, Percent: update.Percent,
		Note: clip(update.Note, 200), Checkpoint: update.Checkpoint, ExtendMs: update.Extend.Milliseconds()})
	if state.Error != "" {
		return errors.New("postrider: " + state.Error)
	} else if !state.Current || state.CancelRequested {
		a.context.isWatched.Store(true)
		a.context.stop()
		return context.Canceled
	} else if update.Extend > 0 {
		a.context.setTimeout(state.TimeoutMs)
	}
	return nil
}

// SetResult sets what is stored as the job's result if this attempt succeeds. Client.GetJob and
// Client.WaitForJob return it. If the value cannot be encoded as JSON or needs more than 256 KiB,
// SetResult returns ErrInvalid. A handler that ignores this error succeeds without a result, and the
// job has the code result_not_json or result_too_large. A message has no result.
func (a *Attempt) SetResult(value any) error {
	done := &jobResult{}
	defer a.result.Store(done)
	encoded, err := encodeValue("result", value)
	switch {
	case err != nil:
		done.code = "result_not_json"
		return err
	case len(encoded) > maxResultBytes:
		done.code = "result_too_large"
		return invalid(fmt.Sprintf("the result has %d bytes of JSON, and the limit is 256 KiB", len(encoded)))
	case value != nil && string(encoded) != "null":
		done.json = string(encoded)
	}
	return nil
}

// jobResult has a result, or the code that says why it was dropped.
type jobResult struct{ json, code string }

func (a *Attempt) receipt() receipt {
	if a.run != nil && a.run.JobReceipt != nil {
		own := a.run.JobReceipt
		return receipt{own.Consumer, own.Source, own.MessageID, a.contentHash(false)}
	} else if a.run == nil || a.run.Receipt == nil {
		return receipt{orDefault(a.Name, a.Type), "queue:" + a.Queue, a.ID, a.contentHash(false)}
	}
	given := a.run.Receipt
	hash, _ := hex.DecodeString(given.ContentHash) // The table refuses anything but 32 bytes.
	return receipt{given.Consumer, given.Source, given.MessageID, hash}
}
