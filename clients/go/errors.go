package postrider

import (
	"errors"
	"time"
)

var (
	// ErrNoTransaction means that the transaction is nil or has ended, so the write would not
	// commit together with your data.
	ErrNoTransaction = errors.New("postrider: no transaction is open")
	// ErrTransactionEnded means that the transaction of Inbox or SagaStep has ended or failed while
	// its handler ran.
	ErrTransactionEnded = errors.New("postrider: the transaction has ended or failed while the handler ran")
	// ErrSchemaOutdated means that the database lacks a table or function that the call needs.
	ErrSchemaOutdated = errors.New("postrider: the database lacks the schema that this client needs")
	// ErrKeyReused means that the idempotency key or the saga's key was used before, for different content.
	ErrKeyReused = errors.New("postrider: the key was used before for different content")
	// ErrContentConflict means that a message with this ID was processed before, with different content.
	ErrContentConflict = errors.New("postrider: a message with this ID was processed before with different content")
	// ErrInvalid is wrapped by the errors about an argument. Nothing was written.
	ErrInvalid = errors.New("postrider: invalid argument")
	// ErrJobNotFound means that no job has the ID. It may have been purged, or not be committed yet.
	ErrJobNotFound = errors.New("postrider: there is no such job")
	// ErrJobFailed means that the job for which WaitForJob has waited was not completed.
	ErrJobFailed = errors.New("postrider: the job has not completed")
	// ErrResultNotStored means that a job has completed, but that its result could not be stored.
	ErrResultNotStored = errors.New("postrider: the job's result was not stored")

	errLargePayload   = invalid("a payload can have at most 64 MiB")
	errRowDisappeared = errors.New("postrider: a row disappeared while it was in use; roll back and repeat")
)

// outcome is an error with which a handler chooses what happens next.
type outcome struct {
	kind, code, detail string
	delay              time.Duration
	// isUnreadable marks a failure that a newer worker may not have, because it can read the payload.
	isUnreadable bool
}

func (o *outcome) Error() string { return "postrider: " + o.kind + " " + o.code }

// Is lets errors.Is find ErrInvalid in the error of a payload that cannot be decoded.
func (o *outcome) Is(target error) bool { return target == ErrInvalid && o.code == "invalid_payload" }

// Retry returns an error that uses an attempt and runs the handler again after delay, or after the
// next retry delay if delay is 0. The code is a short word such as "smtp_busy"; longer text counts
// as detail. Both are stored and logged, so keep personal data out of them. To keep a cause as the
// job's error, wrap the outcome: fmt.Errorf("%w: %v", postrider.Retry("smtp_busy", "", 0), err).
func Retry(code, detail string, delay time.Duration) error {
	if delay < 0 { // It has passed.
		delay = time.Millisecond
	}
	return &outcome{kind: "retry", code: code, detail: detail, delay: delay}
}

// Fail returns an error that makes the job or message a dead letter without further attempts.
// The arguments are those of Retry.
func Fail(code, detail string) error {
	return &outcome{kind: "fail", code: code, detail: detail}
}

func unreadable(detail string) error {
	return &outcome{kind: "fail", code: "invalid_payload", detail: detail, isUnreadable: true}
}

// Snooze returns an error that runs the job again after delay, without using an attempt.
func Snooze(delay time.Duration) error {
	if delay < time.Millisecond {
		delay = time.Millisecond
	}
	return &outcome{kind: "snooze", delay: delay}
}

type refusal string

func (r refusal) Error() string { return "postrider: refused: " + string(r) }

// Refuse returns an error that refuses a saga step for a business reason, such as "out_of_stock".
// The step's changes are rolled back.
func Refuse(code string) error { return refusal(code) }
