package postrider

import (
	"context"
	"encoding/json"
	"errors"
	"math"
)

// ErrSagaNotFound means that the saga has not started, or was purged.
var ErrSagaNotFound = errors.New("postrider: there is no such saga")

// SagaRef names one saga. SagaDefinition.Ref returns one.
type SagaRef struct {
	Name string
	// Key has 1 to 255 bytes, and must never be used for a second process.
	Key string
	// Queue is needed only if no worker with the saga's function serves the queue "default".
	Queue string
}

// ID returns the ID that `postrider saga` shows.
func (r SagaRef) ID() string { return sagaID(r.Name, r.Key) }

func (r SagaRef) check() error {
	return firstError(checkSagaNames(r.Name, r.Queue), checkNames("a saga's Key", r.Key))
}

// NewSaga is a saga to be started. SagaDefinition.New returns one.
type NewSaga struct {
	SagaRef
	// Input is stored as JSON of at most 1 MiB.
	Input any
	// Version is the one that the saga keeps. With 0, its first worker decides.
	Version int

	err error // what SagaDefinition.New has found wrong
}

// NewSignal is a signal to be sent. Only Name is required.
type NewSignal struct {
	Name string
	// Value is stored as JSON of at most 1 MiB. It is true if nil.
	Value any
	// A repeated signal with this name and key is dropped.
	IdempotencyKey string
}

// SendOutcome says what has become of a signal or a cancellation.
type SendOutcome string

const (
	// SendAccepted means that it is stored for the saga. It does not mean cancelled: the saga may still
	// complete or pass its pivot. GetSaga tells how it ends.
	SendAccepted SendOutcome = "sent"
	// SendNotStarted means that it is kept for a saga that does not exist yet.
	SendNotStarted SendOutcome = "not_started"
	// SendDuplicate means that it was dropped, because it had been sent before.
	SendDuplicate SendOutcome = "duplicate"
	// SendFinished means that it was dropped, because the saga has finished.
	SendFinished SendOutcome = "finished"
	// SendPastPivot means that a cancellation was dropped, because the saga has passed its pivot.
	SendPastPivot SendOutcome = "past_pivot"
)

// SagaInfo is the state of a saga.
type SagaInfo struct {
	ID, Name, Key string
	State         SagaState
	// Version is 0 until a worker has run a saga that was started without one.
	Version int
	// Result is what the function has returned. It is nil unless the saga has completed, and after erasure.
	Result json.RawMessage
	// FailureCode says why the saga is or was compensated.
	FailureCode string
	StuckReason string
	// WaitingFor is the name of the step at which the saga waits.
	WaitingFor string
}

// IsFinished returns true if the saga has completed, or was compensated, cancelled or abandoned.
func (s *SagaInfo) IsFinished() bool { return s.State.isFinished() }

// DecodeResult parses the result as JSON. It changes nothing if there is none.
func (s *SagaInfo) DecodeResult(result any) error {
	return decodeExactly(orDefault(string(s.Result), "null"), result)
}

// StartSaga starts a saga when the transaction commits, and returns its ID. A second start with the
// same key does nothing.
//
// On MySQL and SQLite, StartSaga, SignalSaga and CancelSaga use a savepoint, so no other goroutine
// may use the transaction meanwhile.
func (c *Client[Tx]) StartSaga(ctx context.Context, tx Tx, saga NewSaga) (string, error) {
	input, err := encodeSagaValue("a saga's input", saga.Input)
	if err := firstError(saga.err, saga.check(), err); err != nil {
		return "", err
	} else if saga.Version < 0 || saga.Version > math.MaxInt32 {
		return "", invalid("Version must be from 0 to 2147483647")
	}
	j := c.journal(ctx, tx)
	j.whole(func() { j.start(saga.Name, saga.Key, input, orDefault(saga.Queue, "default"), saga.Version, "") })
	return j.result(saga.ID())
}

// SignalSaga sends a signal when the transaction commits. The signal is kept until a wait takes it,
// even if it comes before the start.
func (c *Client[Tx]) SignalSaga(ctx context.Context, tx Tx, saga SagaRef, signal NewSignal) error {
	_, err := c.TrySignalSaga(ctx, tx, saga, signal)
	return err
}

// TrySignalSaga is SignalSaga, and also says what has become of the signal.
func (c *Client[Tx]) TrySignalSaga(ctx context.Context, tx Tx, saga SagaRef, signal NewSignal) (SendOutcome, error) {
	if signal.Value == nil {
		signal.Value = true
	}
	value, err := encodeSagaValue("a signal", signal.Value)
	if err := firstError(err, checkShortName("a signal's Name", signal.Name),
		checkOptionalNames("IdempotencyKey", signal.IdempotencyKey)); err != nil {
		return "", err
	}
	unique := newID()
	if signal.IdempotencyKey != "" {
		unique = derive(saga.ID(), signal.Name, signal.IdempotencyKey)
	}
	return c.sendToSaga(ctx, tx, saga, journalRow{signalRows + signal.Name + "/" + unique, "open", signal.Name, value})
}

// CancelSaga asks a saga to undo its steps. That has no effect once it has passed its pivot or has
// finished.
func (c *Client[Tx]) CancelSaga(ctx context.Context, tx Tx, saga SagaRef) error {
	_, err := c.TryCancelSaga(ctx, tx, saga)
	return err
}

// TryCancelSaga is CancelSaga, and also says what has become of the cancellation.
func (c *Client[Tx]) TryCancelSaga(ctx context.Context, tx Tx, saga SagaRef) (SendOutcome, error) {
	return c.sendToSaga(ctx, tx, saga, journalRow{cancelRow, "done", "", "null"})
}

// GetSaga returns a saga's state and result, or ErrSagaNotFound.
func (c *Client[Tx]) GetSaga(ctx context.Context, tx Tx, saga SagaRef) (*SagaInfo, error) {
	if err := saga.check(); err != nil {
		return nil, err
	}
	j := c.journal(ctx, tx)
	instance := j.instance(saga.ID())
	if instance == nil {
		return nil, firstError(j.err, ErrSagaNotFound)
	}
	info := instance.info()
	if info.State == SagaCompleted {
		if row := j.row(info.ID, resultRow); row != nil && row.reply != "null" {
			info.Result = json.RawMessage(row.reply)
		}
	}
	if j.err != nil {
		return nil, j.err
	}
	return info, nil
}

func (c *Client[Tx]) sendToSaga(ctx context.Context, tx Tx, saga SagaRef, row journalRow) (SendOutcome, error) {
	if err := saga.check(); err != nil {
		return "", err
	}
	var outcome SendOutcome
	j := c.journal(ctx, tx)
	if j.whole(func() { outcome = j.send(saga.Name, saga.ID(), row, orDefault(saga.Queue, "default")) }); j.err != nil {
		return "", j.err
	}
	return outcome, nil
}

// whole keeps a caller that commits after an error from storing a row without its turn.
func (j *journal) whole(body func()) {
	if j.dialect != Postgres {
		j.atomically(body)
		return
	}
	// There an error of the server ends the transaction, but a context that ends between two statements
	// does not.
	if j.fail(j.ctx.Err()); j.err == nil {
		ctx, cancel := afterGrace(j.ctx)
		defer cancel()
		j.ctx = ctx
		body()
	}
}
