package postrider

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"
)

// This file runs sagas in a test.

const (
	injectedCode   = "injected"
	maxLateRetries = 20
)

// SagaFailureKind says how a test makes a step fail.
type SagaFailureKind string

const (
	// InjectRefusal refuses the step before it has an effect. It is the default.
	InjectRefusal SagaFailureKind = "refusal"
	// InjectError comes after the step's work, in every attempt. After the pivot it comes only once.
	InjectError SagaFailureKind = "error"
)

var failuresOfKind = map[string][]SagaFailureKind{"transaction": {InjectRefusal, InjectError},
	"step": {InjectRefusal, InjectError}, "call": {InjectRefusal, InjectError}, "children": {InjectRefusal}}

// SagaFailure is a failure to inject into a step. Its code is "injected".
type SagaFailure struct {
	Step string
	Kind SagaFailureKind
}

// SagaRunOptions changes what Client.RunSaga does.
type SagaRunOptions struct {
	// Signals are sent first.
	Signals []NewSignal
	// Replies says how a participant answers a type of command: with a payload, with the error of Refuse,
	// or, for nil, never. Any other command succeeds.
	Replies map[string]any
	// Fail is injected if it names a step.
	Fail SagaFailure
	// Advance limits how far time moves on. It is a year by default.
	Advance time.Duration
}

// SagaRun describes a saga that a test has run.
type SagaRun struct {
	SagaInfo
	// Done and Undone have the names of steps, in the order of their actions and of their undos.
	Done, Undone []string
	// Commands has the type and the body of each command that the saga or its children have sent.
	Commands []Event
	// Errors has what the steps and the function have returned, except for refusals.
	Errors []error
	// Failure is the one that was injected.
	Failure SagaFailure
	// PossibleFailures has each failure that can be injected into the steps of this run.
	PossibleFailures []SagaFailure
}

// RunSaga starts a saga, and runs it with RunJobs until it ends, is stuck, or waits for longer than
// options.Advance. Time jumps from one timer to the next. A second call with the same key goes on with
// the same saga. It is meant for tests; see the package postridertest.
//
// It returns an error if the function has a bug, or if the step to fail has not run.
func (c *Client[Tx]) RunSaga(ctx context.Context, tx Tx, worker *Worker, saga NewSaga, options SagaRunOptions) (SagaRun, error) {
	if worker == nil || worker.sagas[saga.Name] == nil {
		return SagaRun{}, invalid("the worker has no function for the saga " + saga.Name)
	} else if err := checkWait("Advance", options.Advance); err != nil {
		return SagaRun{}, err
	}
	r := &sagaRehearsal{id: saga.ID(), replies: map[string]*sagaReply{}, stops: map[string]*sagaStop{}}
	if r.run.Failure = options.Fail; options.Fail.Step != "" {
		r.run.Failure.Kind = orDefault(options.Fail.Kind, InjectRefusal)
	}
	if err := r.setReplies(options.Replies); err != nil {
		return SagaRun{}, err
	}
	j := c.journal(ctx, tx)
	if _, err := c.StartSaga(ctx, tx, saga); !errors.Is(err, ErrKeyReused) { // A second call goes on with the first input.
		j.err = err
	}
	for _, signal := range options.Signals {
		j.fail(c.SignalSaga(ctx, tx, saga.SagaRef, signal))
	}
	if instance := j.instance(r.id); instance != nil && instance.stuckReason != "" {
		j.enqueueTurn(instance.saga, r.id, instance.progress.Queue)
	}
	r.moveOn(j, orDefault(options.Advance, 366*day), func(gap time.Duration) (*SagaInfo, error) {
		if _, err := c.RunJobs(context.WithValue(ctx, rehearsalKey{}, r), tx, worker, RunOptions{Advance: gap}); err != nil {
			return nil, err
		}
		return c.GetSaga(ctx, tx, saga.SagaRef)
	})
	entries, _, _ := j.entries(r.id)
	r.summarize(entries)
	if stop := r.stops[r.id]; stop != nil && r.run.StuckReason == "handler_failed" {
		j.fail(fmt.Errorf("postrider: the saga %s is stuck at %q: %w", saga.Name, stop.step, stop.explained()))
	} else if r.run.Failure.Step != "" && !r.hasInjected {
		j.fail(invalid(fmt.Sprintf("the saga has not run a step %q that can fail in that way", r.run.Failure.Step)))
	}
	return r.run, j.err
}

func (s *sagaStop) explained() error {
	if s.cause == nil {
		return errors.New(s.note)
	}
	return fmt.Errorf("%s %w", s.note, s.cause)
}

type rehearsalKey struct{}

// sagaRehearsal reaches the turns through their context. The methods that they call accept nil.
type sagaRehearsal struct {
	id          string
	replies     map[string]*sagaReply
	stops       map[string]*sagaStop
	hasInjected bool
	run         SagaRun
}

func (r *sagaRehearsal) setReplies(given map[string]any) error {
	for command, answer := range given {
		var refused refusal
		if err, isError := answer.(error); isError && !errors.As(err, &refused) {
			return invalid("the only error that a participant can reply with is that of Refuse")
		} else if isError {
			r.replies[command] = &sagaReply{false, cleanCode(string(refused)), "null"}
		} else if r.replies[command] = nil; answer != nil {
			payload, err := encodeSagaValue("a reply", answer)
			if err != nil {
				return err
			}
			r.replies[command] = &sagaReply{true, "", payload}
		}
	}
	return nil
}

func (r *sagaRehearsal) moveOn(j *journal, left time.Duration, runJobs func(gap time.Duration) (*SagaInfo, error)) {
	for gap, lateRetries := time.Duration(0), 0; j.err == nil; left -= gap {
		info, err := runJobs(gap)
		if j.fail(err); err != nil {
			return
		}
		if r.run.SagaInfo = *info; info.StuckReason == "retries_exhausted" {
			lateRetries++
		} else if info.IsFinished() || info.StuckReason != "" {
			return
		}
		next := j.queryRow("SELECT "+j.timeText("min(available_at)")+", "+j.timeText(j.now())+
			" FROM @outbox_deliveries WHERE status = 'pending' AND job LIKE ?", "saga.%")
		if next[0] == "" || left <= 0 || lateRetries > maxLateRetries {
			return
		}
		gap = clamp(clamp(parseTime(next[0]).Sub(parseTime(next[1])), 0, maxDelay)+500*time.Millisecond, 0, left)
	}
}

func (r *sagaRehearsal) summarize(entries []stepEntry) {
	isPastPivot := false
	for _, entry := range entries {
		if entry.Status == "ok" {
			r.run.Done = append(r.run.Done, entry.name)
		}
		if entry.Undo == "done" {
			r.run.Undone = append([]string{entry.name}, r.run.Undone...)
		}
		isPastPivot = isPastPivot || entry.Kind == "pivot"
		for _, kind := range failuresOfKind[entry.Kind] {
			if !isPastPivot || kind == InjectError {
				r.run.PossibleFailures = append(r.run.PossibleFailures, SagaFailure{entry.name, kind})
			}
		}
	}
}

func (r *sagaRehearsal) intercept(step *sagaStep) {
	if r == nil || step.turn.instance.id != r.id || step.name != r.run.Failure.Step ||
		!isOneOf(r.run.Failure.Kind, failuresOfKind[step.kind]...) {
		return
	} else if step.kind == "call" || r.run.Failure.Kind == InjectError {
		step.injected = r.run.Failure.Kind
		return
	}
	attempt, status := step.attempt, "refused"
	if step.kind == "children" {
		status = "failed"
	}
	step.attempt = func(entry stepEntry, isUndo bool) error {
		if isUndo {
			return attempt(entry, true)
		}
		r.hasInjected = true
		return step.turn.fenced(newWork, func(j *journal) error { return step.giveUp(j, entry, false, status, injectedCode) })
	}
}

func (r *sagaRehearsal) failsNow(step *sagaStep) bool {
	if step.injected == "" || r.hasInjected && step.turn.isPastPivot() {
		return false
	}
	r.hasInjected = true
	return true
}

// answer plays the participant of a command that has just been sent.
func (r *sagaRehearsal) answer(j *journal, call *callStep, eventType, commandID string, isUndo bool) {
	if r == nil {
		return
	}
	r.run.Commands = append(r.run.Commands, Event{Type: eventType, ContentType: jsonType, Body: json.RawMessage(call.payload)})
	reply, isGiven := r.replies[eventType]
	if !isUndo && r.failsNow(call.sagaStep) {
		if reply, call.timeout = nil, clamp(call.timeout, 0, maxDelay); call.injected == InjectRefusal {
			reply = &sagaReply{false, injectedCode, "null"}
		}
	} else if !isGiven {
		reply = &sagaReply{true, "", "{}"}
	}
	if instance := call.turn.instance; reply != nil {
		j.storeReply(instance.saga, instance.id, commandID, reply)
	}
}
