package postrider

import (
	"context"
	"encoding/json"
	"regexp"
	"strings"
	"sync"
	"time"
)

// JobRun describes one attempt that a test has run.
type JobRun struct {
	ID, Name string
	// Attempt counts from 1.
	Attempt int
	// IsLast is true if no attempt is left, so that OutcomeRetry also makes a dead letter.
	IsLast bool
	// Outcome is what the handler has asked for. Code and Detail are what is stored with it.
	Outcome      Outcome
	Code, Detail string
	// Delay is that of Retry or Snooze. After RunJobs, it is the time until the job's next attempt.
	Delay time.Duration
	// Err is what the handler has returned, or a *PanicError.
	Err error
	// Result is the JSON of Attempt.SetResult if the attempt has succeeded, and otherwise nil.
	Result json.RawMessage
	// Updates has what the handler has passed to Attempt.Update.
	Updates []Update

	isFailure bool
}

// CallOptions describes the attempt that Worker.Call makes up.
type CallOptions struct {
	// Number is 1 by default. IsLast is also true if the job's options allow no further attempt.
	Number     int
	IsLast     bool
	Checkpoint string
	// JobID is a new one by default. Client.Inbox skips a second call with the same ID.
	JobID string
	// Tx is an open transaction. Client.Inbox, Client.SagaStep and Client.InTransaction then use a
	// savepoint in it, instead of a transaction of their own.
	Tx any
}

// Call runs the handler of a job once, with the middleware and OnError. It needs neither a database
// nor the postrider program, and is meant for tests; see the package postridertest. The handler's
// error is in the JobRun. Call itself fails if the job is invalid or has no handler.
func (w *Worker) Call(ctx context.Context, job NewJob, options CallOptions) (JobRun, error) {
	prepared, err := job.prepare()
	if err != nil {
		return JobRun{}, err
	} else if options.Number < 0 {
		return JobRun{}, invalid("Number counts from 1")
	}
	run := &frame{Job: job.Name, Queue: orDefault(job.Queue, "default"), DeliveryID: orDefault(options.JobID, newID()),
		Attempt: orDefault(options.Number, 1), TimeoutMs: job.timeout().Milliseconds(), Checkpoint: options.Checkpoint}
	run.LastAttempt = options.IsLast || run.Attempt > len(job.retryDelaysMs())
	run.Event.ID, run.Event.Type, run.Event.ContentType = run.DeliveryID, job.Name, jsonType
	run.Event.Headers, run.Event.Payload = job.Headers, string(prepared.event.Body)
	return w.runLocally(options.joining(ctx), run, job.timeoutLimit())
}

// CallMessage is Call for the handler of a received message. Client.Inbox skips a second call with the
// same event ID.
func (w *Worker) CallMessage(ctx context.Context, given NewEvent, options CallOptions) (JobRun, error) {
	event, _, err := given.prepare()
	if err != nil {
		return JobRun{}, err
	}
	run := &frame{Attempt: orDefault(options.Number, 1), LastAttempt: options.IsLast, TimeoutMs: defaultTimeout.Milliseconds()}
	run.Event.ID, run.Event.Type, run.Event.ContentType, run.Event.Headers = event.ID, event.Type, event.ContentType, event.Headers
	run.Event.AggregateType, run.Event.AggregateID, run.Event.PayloadBase64 = event.Aggregate.Type, event.Aggregate.ID, event.Body
	if w.find(run) == nil {
		return JobRun{}, invalid("the worker has no handler for messages of the type " + event.Type)
	}
	return w.runLocally(options.joining(ctx), run, defaultTimeout)
}

func (o CallOptions) joining(ctx context.Context) context.Context {
	if o.Tx == nil {
		return ctx
	}
	return context.WithValue(ctx, testTxKey{}, o.Tx)
}

// runLocally runs an attempt on the calling goroutine.
func (w *Worker) runLocally(ctx context.Context, run *frame, timeoutLimit time.Duration) (JobRun, error) {
	handler := w.find(run)
	if handler == nil {
		return JobRun{}, noHandler(run.Job)
	}
	local := &localSession{limit: time.Now().Add(timeoutLimit)}
	attempt := attemptOf(run, local)
	attempt.context = newAttemptContext(ctx, attempt)
	local.timer = time.NewTimer(time.Duration(run.TimeoutMs) * time.Millisecond)
	defer local.timer.Stop()
	defer attempt.context.stop()
	go func() {
		select {
		case <-local.timer.C:
		case <-ctx.Done():
		case <-attempt.context.Done():
		}
		attempt.context.stop()
	}()
	err := w.invoke(attempt.context, attempt, handler)
	result := w.resultOf(attempt, err)
	local.mutex.Lock()
	defer local.mutex.Unlock()
	ended := JobRun{ID: run.DeliveryID, Name: run.Job, Attempt: run.Attempt, IsLast: run.LastAttempt, Err: err,
		Detail: result.Detail, Delay: time.Duration(result.DelayMs) * time.Millisecond, Updates: local.updates,
		isFailure: attempt.IsFailure(err)}
	ended.Outcome, ended.Code = attempt.OutcomeOf(err)
	if ended.Code = orDefault(ended.Code, result.Code); result.Result != "" {
		ended.Result = json.RawMessage(result.Result)
	}
	if ended.Outcome == OutcomeRetry || ended.Outcome == OutcomeFail {
		ended.Code, ended.Detail = storedFailure(ended.Code, ended.Detail)
	}
	return ended, nil
}

func noHandler(job string) error {
	return invalid("the worker has no handler for the job " + job)
}

// localSession answers the updates of an attempt that a test runs.
type localSession struct {
	timer *time.Timer
	limit time.Time

	mutex   sync.Mutex
	updates []Update
}

func (s *localSession) ask(attempt *Attempt, update *outgoing) *frame {
	if update.Percent < 0 || update.Percent > 100 {
		return &frame{Error: "percent must be an integer from 0 to 100."}
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	extend := time.Duration(update.ExtendMs) * time.Millisecond
	s.updates = append(s.updates, Update{update.Percent, update.Note, update.Checkpoint, extend})
	if extend > 0 {
		extend = clamp(time.Until(s.limit), time.Millisecond, extend)
		s.timer.Reset(extend)
	}
	return &frame{Current: attempt.context.Err() == nil, TimeoutMs: extend.Milliseconds()}
}

var codePattern = regexp.MustCompile(`^[a-z0-9_]{1,64}$`)

// storedFailure applies the handler protocol's rules for a code and its detail.
func storedFailure(code, detail string) (string, string) {
	if word := strings.ReplaceAll(strings.ToLower(code), "-", "_"); codePattern.MatchString(word) {
		code = word
	} else if code == "" {
		code = "handler_error"
	} else {
		code, detail = "handler_error", strings.TrimSuffix(code+": "+detail, ": ")
	}
	return code, strings.ToValidUTF8(clip(strings.ReplaceAll(detail, "\x00", " "), 200), "")
}
