package postrider

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"
)

// Forever is the timeout of a wait that has none.
const Forever time.Duration = math.MaxInt64

var (
	defaultStepDelays = []time.Duration{time.Second, 5 * time.Second, 30 * time.Second, 2 * time.Minute,
		10 * time.Minute, 20 * time.Minute, 30 * time.Minute}
	defaultUndoDelays = []time.Duration{5 * time.Second, 30 * time.Second, 2 * time.Minute, 10 * time.Minute}
)

// Saga is what the function of a saga uses to take its steps. The function runs again from the top
// after each wait and each crash, and a step that has finished then returns its stored result. So:
//
//   - Outside of steps, use only the input and the results of steps.
//   - Give each step a name of its own. In a loop, use the item's key, and never range over a map.
//   - Take the steps one at a time, on the function's goroutine. Map runs work at the same time.
//   - Return each error of a step that you do not handle, and wrap it only with %w.
//
// A step returns a *StepError if it was refused or has failed, and the function may then take another
// path. Its only other error is ErrSagaSuspended.
//
// The steps that return a value are functions: Transaction, TransactionWith, Step, StepWith, Call,
// Wait, Child and Map. A value passes through JSON, even on the first run. A number in an interface
// arrives as a json.Number, so that it keeps its digits.
type Saga[Tx any] struct {
	ID, Name, Key string
	// Version is the one with which this saga has started. Compare it to keep old steps for old sagas.
	Version int

	turn   *sagaTurn
	client *Client[Tx]
}

// ErrSagaSuspended means that the function must return for now, because the saga waits, is cancelled or
// is stuck. Each later step returns it too, and whatever the function then returns is ignored.
var ErrSagaSuspended = errors.New("postrider: the saga is suspended, so its function must return")

// StepError means that a step was refused or has failed, so that none of its work remains. If the
// function returns it, the earlier steps are undone.
type StepError struct {
	Step string
	// Code is that of Refuse or Fail, or retries_exhausted, or timeout.
	Code string
	// Failed is false for a refusal. It is true if the step has no attempt left, or if a child has not
	// completed. Such a step has been undone, unless it is beyond the pivot.
	Failed bool
	// ErrorType and ErrorMessage describe the error of a failed step's last attempt. They are the same
	// on every replay.
	ErrorType, ErrorMessage string
}

func (e *StepError) Error() string {
	if e.Failed {
		return fmt.Sprintf("postrider: the step %q has failed: %s", e.Step, e.Code)
	}
	return fmt.Sprintf("postrider: the step %q was refused: %s", e.Step, e.Code)
}

// Unwrap returns the error of Refuse, so errors.Is(err, Refuse("out_of_stock")) tests for a code.
func (e *StepError) Unwrap() error { return refusal(e.Code) }

// StepOptions has the delay before each retry of a step, and its timeout. An empty slice that is not nil
// allows no retry of the action.
type StepOptions struct {
	// RetryDelays has seven delays from 1 s to 30 min by default, and is empty for Call.
	RetryDelays []time.Duration
	// UndoRetryDelays is 5 s, 30 s, 2 min and 10 min by default. After the last one the saga is reported,
	// and the undo is still retried slowly.
	UndoRetryDelays []time.Duration
	// Timeout ends the context of each attempt of a Step and of its undo. It is at most a day.
	// An attempt that returns later has failed, even if it returns no error.
	Timeout time.Duration
}

// StepInfo describes the action or the undo that runs now.
type StepInfo struct {
	Name string
	// Attempt counts from 1. An attempt that a crash has ended is not counted.
	Attempt int
	// IsRetry is true if it has been started before. The earlier run of a Step may have taken effect.
	IsRetry bool
}

type stepKey struct{}

// StepFrom returns the step whose action or undo was given ctx, and otherwise the zero value.
func StepFrom(ctx context.Context) StepInfo {
	info, _ := ctx.Value(stepKey{}).(StepInfo)
	return info
}

// Context returns the context of the job that runs the function now, for logs and traces.
// AttemptFrom finds that job, whose timeout a step of more than nine minutes must extend.
func (s *Saga[Tx]) Context() context.Context { return s.turn.ctx }

// Transaction runs action in a transaction that also stores the step, so its changes, events and jobs
// happen once. The action can return the error of Refuse, Fail, Retry or Snooze. Any other error or a
// panic is retried. The undo can be nil, and gets a transaction in the same way.
func Transaction[Tx, T any](saga *Saga[Tx], name string, action func(ctx context.Context, tx Tx) (T, error),
	undo func(ctx context.Context, tx Tx, result T) error, options ...StepOptions) (T, error) {
	return transactionOf(saga, name, &userCode{}, action, undo, options)
}

func transactionOf[Tx, T any](saga *Saga[Tx], name string, code *userCode, action func(context.Context, Tx) (T, error),
	undo func(context.Context, Tx, T) error, options []StepOptions) (T, error) {
	if action != nil {
		code.action = func(ctx context.Context, given any) (result any, err error) {
			err = saga.client.deferringCommits(given.(Tx), func(tx Tx) error {
				result, err = action(ctx, tx)
				return err
			})
			return result, err
		}
	}
	if undo != nil {
		code.undo = func(ctx context.Context, given any, stored string) error {
			var result T
			if err := decodeExactly(stored, &result); err != nil {
				return err
			}
			return saga.client.deferringCommits(given.(Tx), func(tx Tx) error { return undo(ctx, tx, result) })
		}
	}
	return resultOfStep[T](saga.turn, name, func(step *sagaStep) error { return code.define(step, "transaction", options) })
}

// Step runs action at least once and without a transaction, for work in another system. Pass the key on
// as an idempotency key. The errors are those of Transaction.
//
// The undo can be nil, and gets the same key. Its result is nil if the action's outcome is unknown,
// and it must then succeed even if the action has never happened.
func Step[Tx, T any](saga *Saga[Tx], name string, action func(ctx context.Context, key string) (T, error),
	undo func(ctx context.Context, key string, result *T) error, options ...StepOptions) (T, error) {
	return stepOf(saga, name, &userCode{}, action, undo, options)
}

func stepOf[Tx, T any](saga *Saga[Tx], name string, code *userCode, action func(context.Context, string) (T, error),
	undo func(context.Context, string, *T) error, options []StepOptions) (T, error) {
	if action != nil {
		code.action = func(ctx context.Context, key any) (any, error) { return action(ctx, key.(string)) }
	}
	if undo != nil {
		code.undo = func(ctx context.Context, key any, stored string) error {
			var result *T
			if err := decodeExactly(stored, &result); err != nil {
				return err
			}
			return undo(ctx, key.(string), result)
		}
	}
	return resultOfStep[T](saga.turn, name, func(step *sagaStep) error { return code.define(step, "step", options) })
}

// Transaction is the function Transaction for a step without a result.
func (s *Saga[Tx]) Transaction(name string, action, undo func(ctx context.Context, tx Tx) error, options ...StepOptions) error {
	_, err := Transaction(s, name, withNoResult(action), ignoringResult[Tx, json.RawMessage](undo), options...)
	return err
}

// Step is the function Step for a step without a result.
func (s *Saga[Tx]) Step(name string, action, undo func(ctx context.Context, key string) error, options ...StepOptions) error {
	_, err := Step(s, name, withNoResult(action), ignoringResult[string, *json.RawMessage](undo), options...)
	return err
}

func withNoResult[Given any](action func(context.Context, Given) error) func(context.Context, Given) (json.RawMessage, error) {
	if action == nil {
		return nil
	}
	return func(ctx context.Context, given Given) (json.RawMessage, error) { return nil, action(ctx, given) }
}

func ignoringResult[Given, T any](undo func(context.Context, Given) error) func(context.Context, Given, T) error {
	if undo == nil {
		return nil
	}
	return func(ctx context.Context, given Given, _ T) error { return undo(ctx, given) }
}

// Command is an event for a participant, which answers it with Client.SagaStep. Only Type is required.
type Command struct {
	Type string
	// Payload is sent as JSON of at most 1 MiB.
	Payload any
	// Undo is the type of the command that undoes this one. It has the same payload and timeout.
	Undo string
	// Timeout limits the wait for the reply. By default there is no limit.
	Timeout time.Duration
}

// Call sends a command to a participant, and returns the payload of its reply. After a timeout, the
// command is sent again for each of the RetryDelays.
func Call[Reply, Tx any](saga *Saga[Tx], name string, command Command, options ...StepOptions) (Reply, error) {
	return resultOfStep[Reply](saga.turn, name, func(step *sagaStep) (err error) {
		if command.Timeout < 0 { // The deadline has passed, and 0 would mean that there is none.
			command.Timeout = time.Millisecond
		}
		call := &callStep{sagaStep: step, command: command, timeout: orDefault(command.Timeout, noTimer)}
		step.kind, step.hasUndo, step.attempt, step.checkInput = "call", command.Undo != "", call.exchange, call.compareInput
		if strings.HasPrefix(name, "local/") {
			return invalid(`the name of a call must not start with "local/"`)
		} else if call.payload = "{}"; command.Payload != nil {
			call.payload, err = encodeSagaValue("a command", command.Payload)
		}
		return firstError(err, checkNames("a command's Type", command.Type), checkOptionalNames("a command's Undo", command.Undo),
			checkDelays("Timeout", command.Timeout), step.configure(options, nil))
	})
}

// Call is the function Call for a command whose reply is not needed.
func (s *Saga[Tx]) Call(name string, command Command, options ...StepOptions) error {
	_, err := Call[json.RawMessage](s, name, command, options...)
	return err
}

// Sleep waits for up to 10 years. The saga holds no worker, connection or memory meanwhile.
func (s *Saga[Tx]) Sleep(name string, duration time.Duration) error {
	_, err := s.turn.reach(name, func(step *sagaStep) error {
		step.kind, step.attempt = "sleep", waitStep{step, nil, timeLeft(duration)}.await
		return checkWait("a sleep", duration)
	})
	return err
}

// Signal is a signal that a wait has taken.
type Signal struct {
	Name  string
	Value json.RawMessage
}

// Decode parses the value as JSON.
func (s *Signal) Decode(value any) error { return decodeExactly(string(s.Value), value) }

// WaitAny returns the oldest signal that has one of the names, or nil after the timeout, which can be
// Forever.
func (s *Saga[Tx]) WaitAny(name string, signals []string, timeout time.Duration) (*Signal, error) {
	entry, err := s.turn.reach(name, func(step *sagaStep) error {
		if len(signals) < 1 || len(signals) > 100 {
			return invalid("a wait needs the names of 1 to 100 signals")
		}
		for _, signal := range signals {
			if err := checkShortName("a signal's name", signal); err != nil {
				return err
			}
		}
		wait := waitStep{step, signals, timeLeft(timeout)}
		if timeout == Forever {
			wait.timeout, timeout, step.needsSignal = noTimer, 0, true
		}
		step.kind, step.attempt = "wait", wait.await
		return checkWait("a timeout other than Forever", timeout)
	})
	if err != nil || entry.Code == "" {
		return nil, err
	}
	return &Signal{entry.Code, json.RawMessage(entry.result)}, nil
}

// Wait returns the value of the oldest signal with that name. After the timeout, which can be Forever,
// it returns the zero value and false. The step has the signal's name, so use Saga.WaitAny to wait for
// the same signal again.
func Wait[T, Tx any](saga *Saga[Tx], signal string, timeout time.Duration) (value T, hasArrived bool, err error) {
	received, err := saga.WaitAny(signal, []string{signal}, timeout)
	if received == nil {
		return value, false, err
	}
	value, err = decodeResult[T](saga.turn, string(received.Value))
	return value, err == nil, err
}

// Pivot marks the point of no return. After it nothing is undone or cancelled, and steps are retried
// without end.
func (s *Saga[Tx]) Pivot() error {
	_, err := s.turn.reach("@pivot", func(step *sagaStep) error {
		step.kind, step.attempt = "pivot", step.passPivot
		return nil
	})
	return err
}

// Patched returns false if the saga has passed this place under older code, and otherwise true from now
// on. Take new steps if it is true, and otherwise those that they replace.
func (s *Saga[Tx]) Patched(patch string) (bool, error) { return s.turn.patched(patch, false) }

// DeprecatePatch takes the place of Patched once no saga needs the old steps, so that a later release
// can drop the call.
func (s *Saga[Tx]) DeprecatePatch(patch string) error {
	_, err := s.turn.patched(patch, true)
	return err
}

// Map runs a child saga for each input at the same time, and returns their results in order. If one
// does not complete, the others are compensated, and the step fails. The children run on the queue of
// their definition, or else on the parent's.
func Map[Tx, In, Out any](saga *Saga[Tx], name string, child SagaDefinition[In, Out], inputs []In) ([]Out, error) {
	return resultOfStep[[]Out](saga.turn, name, func(step *sagaStep) error {
		children := &childrenStep{sagaStep: step, saga: child.name, queue: child.options.Queue, version: child.version, count: len(inputs)}
		children.input = func(index int, isNew bool) (string, error) {
			if isNew { // A stricter rule must not stop the parents of children that have begun.
				if err := child.New("", inputs[index]).err; err != nil {
					return "", err
				}
			}
			return encodeSagaValue("the input of a child saga", inputs[index])
		}
		step.kind, step.hasUndo, step.attempt, step.checkInput = "children", true, children.advance, children.compareInput
		return checkSagaNames(child.name, "")
	})
}

// Child runs one child saga, and returns its result. See Map.
func Child[Tx, In, Out any](saga *Saga[Tx], name string, child SagaDefinition[In, Out], input In) (result Out, err error) {
	results, err := Map(saga, name, child, []In{input})
	if len(results) > 0 {
		result = results[0]
	}
	return result, err
}

func resultOfStep[T any](t *sagaTurn, name string, define func(*sagaStep) error) (none T, err error) {
	entry, err := t.reach(name, define)
	if err != nil {
		return none, err
	}
	if entry.Kind == "children" {
		err = checkForeignValue[T](t, entry.N, entry.result)
	} else if entry.Kind != "call" { // A reply is a message, whose reader may ignore fields.
		err = differencesOf[T](entry.result).problem
	}
	if err != nil {
		return none, t.halt(t.misused(fmt.Sprintf("The step's stored value does not fit the type %T.", none), err))
	}
	return decodeResult[T](t, entry.result)
}

// decodeResult stops the saga if the value does not fit, so that the function cannot take a mistake
// in its types for a reason to compensate.
func decodeResult[T any](t *sagaTurn, stored string) (T, error) {
	var result, none T
	if err := protect(func() error { return decodeExactly(stored, &result) }); err != nil {
		return none, t.halt(t.misused(fmt.Sprintf("The step's stored value does not fit the type %T.", none), err))
	}
	return result, nil
}

// timeLeft accepts the time until a deadline that has passed.
func timeLeft(duration time.Duration) time.Duration { return clamp(duration, 0, maxDelay) }

func checkWait(what string, duration time.Duration) error {
	if duration > maxDelay {
		return invalid(what + " can be at most 10 years")
	}
	return nil
}

func checkDelays(what string, delays ...time.Duration) error {
	for _, delay := range delays {
		if delay != 0 && (delay < time.Millisecond || delay > maxDelay) {
			return invalid(what + " must be 0, or from 1 ms to 10 years; write 30*time.Second, not 30")
		}
	}
	return nil
}
