package postrider

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
)

// JobOptions has the fields of NewJob. Name and Payload stay empty, because a Definition sets them.
type JobOptions NewJob

// Definition ties the name of a job to the type of its payload and to its default options. The code
// that enqueues the job and the code that handles it share one, so that the compiler checks both.
//
// If P has the method Validate() error, the payload is validated before it is written and before it
// is handled. The text of that error is stored with the dead letter, so keep personal data out of it.
type Definition[P any] struct {
	defaults NewJob
	isPlain  bool // See isPlainPayload.
}

// Job is an attempt together with its decoded payload.
type Job[P any] struct {
	*Attempt
	Payload P
}

// JobHandler is a Handler for jobs whose payload has the type P.
type JobHandler[P any] func(ctx context.Context, job *Job[P]) error

// Define returns the definition of a job. Like regexp.MustCompile, it is meant for a variable of a
// package, and panics if the name or an option is invalid, or if JSON cannot carry the fields of P.
//
//	var SendMail = postrider.Define[Mail]("mail:send", postrider.JobOptions{Timeout: time.Minute})
func Define[P any](name string, defaults ...JobOptions) Definition[P] {
	job := NewJob{Name: name}.with(defaults)
	if job.IdempotencyKey != "" {
		job.err = invalid("an IdempotencyKey belongs to one call, and cannot be a default")
	}
	if err := firstError(job.check(), checkPayloadType[P]()); err != nil {
		panic(fmt.Errorf("%w (in the definition of the job %q)", err, name))
	}
	return Definition[P]{job, isPlainPayload[P]()}
}

// Name returns the name of the job.
func (d Definition[P]) Name() string { return d.defaults.Name }

// New returns a job for Client.Enqueue, which also reports an invalid payload or option. Each field
// of the options that is not zero replaces the default. To set one back to zero, change the result.
func (d Definition[P]) New(payload P, options ...JobOptions) NewJob {
	return d.withPayload(d.defaults.with(options), payload)
}

// NewMany returns one job for each payload, for Client.EnqueueMany. That refuses them if the options
// have a UniqueKey, because all jobs would share it. Use New to give each job its own key.
func (d Definition[P]) NewMany(payloads []P, options ...JobOptions) []NewJob {
	shared, jobs := d.defaults.with(options), make([]NewJob, len(payloads))
	if shared.UniqueKey != "" {
		shared.err = invalid("NewMany takes no UniqueKey, because its jobs would share it; use New for each job")
	}
	for i, payload := range payloads {
		jobs[i] = d.withPayload(shared, payload)
	}
	return jobs
}

func (d Definition[P]) withPayload(job NewJob, payload P) NewJob {
	job.Payload = payload
	if d.isPlain {
		return job
	}
	if job.Payload == nil { // NewJob would store {} for it.
		job.Payload = json.RawMessage("null")
	}
	if _, err := encodeTyped("payload", payload); err != nil {
		job.err = fmt.Errorf("%w (in the job %s)", err, job.Name)
	}
	return job
}

// Handle registers the handler of the job. A job whose payload cannot be decoded or is invalid
// waits for a newer worker, with the code invalid_payload. Unknown fields are ignored, so that a newer
// version of the application can add some. Handle panics if the job already has a handler.
func (d Definition[P]) Handle(worker *Worker, handler JobHandler[P]) {
	if handler == nil || d.Name() == "" {
		panic("postrider: Handle needs a handler, and a Definition that comes from Define")
	}
	worker.addQueue(d.defaults.Queue)
	worker.define(d.defaults)
	worker.Job(d.Name(), recallableIfTransactional(handler, func(ctx context.Context, attempt *Attempt) error {
		payload, err := JSONCodec[P]{}.Decode(attempt.Body)
		if err != nil {
			return err
		}
		return handler(ctx, &Job[P]{attempt, payload})
	}))
}

// Inbox is Client.Inbox for the handler of a Definition.
//
//go:noinline
func Inbox[Tx, P any](client *Client[Tx], handler func(ctx context.Context, tx Tx, job *Job[P]) error) JobHandler[P] {
	return func(ctx context.Context, job *Job[P]) error {
		return client.Inbox(func(ctx context.Context, tx Tx, _ *Attempt) error {
			return handler(ctx, tx, job)
		})(ctx, job.Attempt)
	}
}

// alternatives lists the groups of fields of which a job has only one. An option replaces the
// default of its whole group.
var alternatives = [][]string{{"Delay", "At"}, {"RetryDelays", "Backoff"}}

// with returns the job with each option that is not zero.
func (job NewJob) with(options []JobOptions) NewJob {
	merged := reflect.ValueOf(&job).Elem()
	for _, each := range options {
		if each.Name != "" || each.Payload != nil {
			job.err = invalid("JobOptions must not have a Name or a Payload")
		}
		given := reflect.ValueOf(each)
		for _, group := range alternatives {
			if !given.FieldByName(group[0]).IsZero() || !given.FieldByName(group[1]).IsZero() {
				merged.FieldByName(group[0]).Set(given.FieldByName(group[0]))
				merged.FieldByName(group[1]).Set(given.FieldByName(group[1]))
			}
		}
		for i := 0; i < given.NumField(); i++ {
			if field := merged.Field(i); field.CanSet() && !given.Field(i).IsZero() {
				field.Set(given.Field(i))
			}
		}
	}
	return job
}

type validator interface{ Validate() error }

// validate finds the method whether its receiver is a value or a pointer.
func validate[P any](payload *P) error {
	if value := reflect.ValueOf(payload).Elem(); value.Kind() == reflect.Pointer && value.IsNil() {
		return errors.New("the payload must not be nil")
	} else if checked, ok := any(payload).(validator); ok {
		return checked.Validate()
	} else if checked, ok := any(*payload).(validator); ok {
		return checked.Validate()
	}
	return nil
}

// isNullFor returns true if the body is null, although no value of the type is written like that.
// encoding/json would leave the zero value without an error.
func isNullFor[P any](body []byte) bool {
	if len(body) > 16 || strings.TrimSpace(string(body)) != "null" {
		return false
	}
	var zero P
	encoded, _ := json.Marshal(zero)
	return string(encoded) != "null"
}

// undecodable says what is wrong with a payload, without quoting it.
func undecodable(err error) error {
	var mismatch *json.UnmarshalTypeError
	var syntax *json.SyntaxError
	switch {
	case errors.As(err, &mismatch):
		found, _, _ := strings.Cut(mismatch.Value, " ") // A number is followed by its value.
		path := strings.TrimSuffix("payload."+mismatch.Field, ".")
		return unreadable(fmt.Sprintf("%s must be %v, which this JSON %s is not", path, mismatch.Type, found))
	case errors.As(err, &syntax):
		return unreadable(fmt.Sprintf("the payload is not JSON, at byte %d", syntax.Offset))
	}
	detail := fmt.Sprintf("a field's own decoder has refused the payload with %T; see the worker's log", err)
	return fmt.Errorf("%w: %v", unreadable(detail), err)
}
