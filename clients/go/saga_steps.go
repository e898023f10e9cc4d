package postrider

import (
	"context"
	"errors"
	"fmt"
	"time"
)

const (
	maxRecordedErrors = 100
	maxStepBackoff    = 5 * time.Minute
	sagaGuard         = "postrider_saga"
	// freeLosses is how often a transaction can lose its connection without using an attempt.
	freeLosses = 4
	// alwaysAllowed is the time that the timeout of a turn's job leaves a step, with a minute to spare.
	alwaysAllowed = 8 * time.Minute
)

// sagaStep is what all kinds of step have in common.
type sagaStep struct {
	turn                    *sagaTurn
	name, kind              string
	hasUndo                 bool
	retryDelays, undoDelays []time.Duration
	attemptTimeout          time.Duration
	// needsSignal is true for a wait without a timeout.
	needsSignal bool
	// attempt takes the action or the undo as far as it can go: it stores an outcome, or a wait.
	attempt func(entry stepEntry, isUndo bool) error
	// checkInput is called with the stored input when the function reaches the step. It can be nil.
	checkInput func(stored string) error
	// storedInput, refusal and failure are written with the step's entry, unless they are empty.
	storedInput, refusal, failure string
	// injected is the failure that a test has asked for.
	injected SagaFailureKind
}

func (s *sagaStep) configure(given []StepOptions, retryDelays []time.Duration) error {
	options, err := atMostOne(given)
	if s.retryDelays = options.RetryDelays; s.retryDelays == nil {
		s.retryDelays = retryDelays
	}
	if s.undoDelays = options.UndoRetryDelays; s.undoDelays == nil {
		s.undoDelays = defaultUndoDelays
	}
	if s.attemptTimeout = options.Timeout; options.Timeout != 0 && s.kind != "step" {
		return invalid("only a Step takes the option Timeout; a call has Command.Timeout")
	} else if options.Timeout != 0 && (options.Timeout < time.Millisecond || options.Timeout > day) {
		return invalid("Timeout must be from 1 ms to a day; write 30*time.Second, not 30")
	}
	return firstError(err, checkDelays("each of the RetryDelays", s.retryDelays...),
		checkDelays("each of the UndoRetryDelays", s.undoDelays...))
}

// label returns the name if it can be stored.
func (s *sagaStep) label() string {
	if checkShortName("", s.name) != nil {
		return ""
	}
	return s.name
}

func (s *sagaStep) isNew() bool {
	_, isStored := s.turn.entries[s.name]
	return !isStored
}

// undoState is what the entry says once the step may have had an effect.
func (s *sagaStep) undoState() string {
	if s.hasUndo && !s.turn.isPastPivot() {
		return "due"
	}
	return ""
}

func (s *sagaStep) lineIf(condition bool, what, note string) []historyLine {
	if condition {
		return []historyLine{{what, s.name, note}}
	}
	return nil
}

func (s *sagaStep) begin(entry *stepEntry, isUndo bool) []historyLine {
	if isUndo {
		wasDue := entry.Undo == "due"
		entry.Undo = "started"
		return s.lineIf(wasDue, "undo_began", s.kind)
	}
	entry.Undo, entry.Repeated = s.undoState(), !s.isNew()
	return s.lineIf(s.isNew(), "began", s.kind)
}

// nextDelay returns the delay after that many failed attempts, or false if the step is given up.
func (s *sagaStep) nextDelay(failures int, isUndo bool) (time.Duration, bool) {
	delays := s.retryDelays
	if isUndo {
		delays = s.undoDelays
	}
	if failures <= len(delays) {
		return delays[failures-1], true
	} else if isUndo && s.turn.rehearsal != nil || !isUndo && !s.turn.isPastPivot() {
		return 0, false
	}
	delay := doubled(failures-len(delays)-1, maxStepBackoff)
	if len(delays) > 0 {
		delay = clamp(delay, delays[len(delays)-1], maxDelay)
	}
	return delay, true
}

func (s *sagaStep) isUndoOverdue(entry stepEntry) bool {
	return isOneOf(entry.Undo, "started", "unfinished") && entry.Attempts > len(s.undoDelays)
}

func (s *sagaStep) countError(entry *stepEntry, isUndo bool, code string) []historyLine {
	what := "error"
	if entry.Attempts++; isUndo {
		what = "undo_error"
	}
	return s.lineIf(entry.Attempts <= maxRecordedErrors, what, fmt.Sprintf("attempt %d: %s", entry.Attempts, code))
}

func (s *sagaStep) succeed(j *journal, entry stepEntry, isUndo bool, result string) error {
	if isUndo {
		entry.Undo = "done"
		return s.turn.save(j, &entry, historyLine{"undone", s.name, ""})
	} else if err := s.turn.checkSize(s.name, result); err != nil && result != "null" {
		return err
	}
	entry.Status, entry.Undo, entry.result = "ok", s.undoState(), result
	return s.turn.save(j, &entry, historyLine{"ok", s.name, s.kind})
}

func (s *sagaStep) giveUp(j *journal, entry stepEntry, isUndo bool, status, code string, history ...historyLine) error {
	if isUndo {
		entry.Undo = "failed"
		return s.turn.save(j, &entry, append(history, historyLine{"undo_failed", s.name, code})...)
	}
	if entry.Status, entry.Code = status, code; status != "failed" {
		entry.Undo = ""
	}
	return s.turn.save(j, &entry, append(history, historyLine{status, s.name, code})...)
}

// refuse speaks only for one attempt. After an earlier one, the step is undone like a failed one.
func (s *sagaStep) refuse(j *journal, entry stepEntry, isUndo bool, code string) error {
	if isUndo || entry.Undo != "due" || !entry.Repeated && entry.Attempts == 0 {
		return s.giveUp(j, entry, isUndo, "refused", code)
	}
	entry.Status, entry.Code = "failed", code
	s.refusal = `{"code":` + j.json(code) + `,"types":[],"fields":{}}`
	return s.turn.save(j, &entry, historyLine{"refused", s.name, code})
}

func (s *sagaStep) passPivot(entry stepEntry, _ bool) error {
	return s.turn.fenced(newWork, func(j *journal) error {
		s.turn.instance.progress.Pivot = true
		return s.succeed(j, entry, false, "null")
	})
}

// userCode is a step whose action and undo are functions of the user. They are given a transaction
// or an idempotency key.
type userCode struct {
	*sagaStep
	action func(ctx context.Context, given any) (any, error)
	undo   func(ctx context.Context, given any, result string) error
	// input encodes the step's input. It is nil if there is none.
	input func() (string, error)

	// info describes the attempt that runs now, and hasRun is true once that has called the user's code.
	info   StepInfo
	hasRun bool
	// lateEntry is set once the action of an outside step has started in this turn.
	lateEntry *stepEntry
	// mayHaveWritten is set if the code has ended its transaction, and its later statements may have been committed.
	mayHaveWritten bool
	// isRunning stays true if the user's code ends its goroutine.
	isRunning bool
}

var errGoexit = errors.New("the step has called runtime.Goexit")

func (u *userCode) define(step *sagaStep, kind string, options []StepOptions) error {
	if u.action == nil {
		return invalid("a step needs an action")
	}
	u.sagaStep, step.kind, step.hasUndo, step.attempt = step, kind, u.undo != nil, u.try
	if u.input != nil {
		step.checkInput = u.compareInput
	}
	return step.configure(options, defaultStepDelays)
}

func (u *userCode) try(entry stepEntry, isUndo bool) (err error) {
	t := u.turn
	if wait := t.waitAt(entry); wait != nil {
		isDue := false
		if err := t.fenced(workOf(isUndo), func(j *journal) error {
			if isDue = j.isDue(t.instance.id, wait); isDue {
				return nil
			}
			return t.keepWaiting(j, entry)
		}); err != nil || !isDue {
			return err
		}
	}
	defer func() {
		if u.isRunning { // Nothing can stop Goexit, so the job fails too. Its next attempt finds this one counted.
			_ = u.recordFailure(entry, isUndo, errGoexit)
		}
	}()
	u.info, u.hasRun = StepInfo{u.name, entry.Attempts + 1, isUndo && entry.Undo == "started" || !isUndo && !u.isNew()}, false
	if u.mayHaveWritten = false; u.kind == "transaction" {
		err = u.runInTransaction(entry, isUndo)
	} else {
		err = u.runOutside(entry, isUndo)
	}
	if err != nil && stopOf(err) == nil {
		if u.lateEntry != nil { // The undo gets the result of an action that has succeeded after its timeout.
			entry.result = u.lateEntry.result
		}
		err = u.recordFailure(entry, isUndo, err)
	}
	if stop := stopOf(err); stop != nil && stop.trouble != nil && u.hasRun && u.kind == "transaction" {
		return u.countLoss(entry, isUndo, stop)
	}
	if stopOf(err, stopInterrupted) != nil && !isUndo && u.lateEntry != nil && u.undoState() != "" {
		return firstError(u.undoIfLate(), err)
	}
	return err
}

// countLoss records that the transaction has lost its connection. In an outage, this write fails too.
func (u *userCode) countLoss(entry stepEntry, isUndo bool, stop *sagaStop) error {
	t, what := u.turn, "error"
	if entry.Lost++; entry.Lost > freeLosses {
		return u.recordFailure(entry, isUndo, stop.trouble)
	} else if isUndo {
		entry.Undo, what = "started", "undo_error"
	}
	return firstError(t.fenced(oldWork, func(j *journal) error {
		t.storeError(j, u.name, stop.trouble)
		return t.save(j, &entry, historyLine{what, u.name, fmt.Sprintf("connection lost (%d), no attempt used", entry.Lost)})
	}), stop)
}

// call returns the result as JSON, or the error of the user's code, or a stop.
func (u *userCode) call(given any, entry stepEntry, isUndo bool) (string, error) {
	t := u.turn
	var value any
	ctx := context.WithValue(t.ctx, stepKey{}, u.info)
	if u.attemptTimeout > alwaysAllowed {
		if err := t.attempt.Update(Update{Extend: u.attemptTimeout + time.Minute}); err != nil {
			return "null", err
		}
	}
	if u.attemptTimeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, u.attemptTimeout)
		defer cancel()
	}
	u.isRunning, u.hasRun = true, true
	err := protect(func() (err error) {
		if isUndo {
			return u.undo(ctx, given, entry.result)
		} else if value, err = u.action(ctx, given); err == nil && t.rehearsal.failsNow(u.sagaStep) {
			return Retry(injectedCode, "", 0)
		}
		return err
	})
	var refused refusal
	if u.isRunning = false; ctx.Err() != nil && t.ctx.Err() == nil && !errors.As(err, &refused) {
		if err == nil && !isUndo {
			if result, err := t.encodeResult(u.name, value); err == nil {
				u.lateEntry.result = result
			}
		}
		err = Retry("timeout", "", 0)
	}
	if err := firstError(t.halt(nil), err); err != nil || isUndo { // The code cannot hide that it has misused a step.
		return "null", err
	}
	return t.encodeResult(u.name, value)
}

func (u *userCode) runInTransaction(entry stepEntry, isUndo bool) error {
	return u.turn.fenced(workOf(isUndo)|userWork, func(j *journal) error {
		if j.dialect != Postgres { // There the guard refuses a commit.
			j.fail(u.turn.save(j, unfinished(entry, isUndo)))
		}
		if !j.merged.HasBegun {
			j.guard(sagaGuard)
		}
		if j.err != nil {
			return j.err
		}
		result, err := u.call(j.tx, entry, isUndo)
		hasReturned, steps := err == nil, *j.statements
		if steps.fail(err); !j.merged.HasBegun { // Otherwise the write ends the guard.
			steps.unguard(sagaGuard) // If this fails, the user's code has ended the transaction.
		}
		if steps.err == nil {
			// Any other error means that the guard has ended in order, and the commit has failed.
			if steps.err = u.succeed(j, entry, isUndo, result); !errors.Is(steps.err, ErrTransactionEnded) {
				return steps.err
			}
		}
		u.mayHaveWritten = u.turn.rehearsal == nil && stopOf(steps.err) == nil && !errors.As(steps.err, new(refusal)) &&
			steps.mayHaveWrittenLater(sagaGuard, hasReturned)
		return steps.err
	})
}

func unfinished(entry stepEntry, isUndo bool) *stepEntry {
	if isUndo {
		entry.Undo = "unfinished"
	} else {
		entry.Status = "unfinished"
	}
	return &entry
}

func (u *userCode) key() string {
	return derive(u.turn.instance.id, u.turn.instance.qualify(u.name), "action")
}

func (u *userCode) runOutside(entry stepEntry, isUndo bool) error {
	t, history := u.turn, u.begin(&entry, isUndo)
	if err := t.fenced(workOf(isUndo)|onlySaves, func(j *journal) error { return t.save(j, &entry, history...) }); err != nil {
		return err
	}
	late := entry
	u.lateEntry = &late
	result, err := u.call(u.key(), entry, isUndo)
	if err != nil {
		return err
	}
	late.result = result
	return t.fenced(onlySaves, func(j *journal) error { return u.succeed(j, entry, isUndo, result) })
}

func (u *userCode) recordFailure(entry stepEntry, isUndo bool, err error) error {
	t := u.turn
	if entry.Undo, entry.Repeated = t.entries[u.name].Undo, t.entries[u.name].Repeated && !isUndo; isUndo {
		entry.Undo = "started"
	}
	if refused, ok := errors.AsType[refusal](err); ok {
		return t.fenced(oldWork, func(j *journal) error { return u.refuse(j, entry, isUndo, cleanCode(string(refused))) })
	} else if t.ctx.Err() != nil {
		return interrupted(t.ctx.Err())
	}
	chosen := &outcome{}
	isChosen := errors.As(err, &chosen)
	code, delay, mayRetry := cleanCode(orDefault(chosen.code, typeOfCause(err))), time.Duration(0), true
	var history []historyLine
	if chosen.kind != "snooze" {
		history = u.countError(&entry, isUndo, code)
		delay, mayRetry = u.nextDelay(entry.Attempts, isUndo)
	}
	if verb := "run"; !isChosen || chosen.kind == "fail" {
		if isUndo {
			verb = "undo"
		}
		t.logError(fmt.Sprintf("has failed to %s %q (attempt %d).", verb, u.name, entry.Attempts), err)
	}
	var stop error
	stored := t.fenced(oldWork, func(j *journal) error {
		if chosen.kind != "snooze" {
			t.storeError(j, u.name, err)
		}
		isFinal := chosen.kind == "fail" && (isUndo || !t.isPastPivot())
		if (isFinal || !mayRetry) && !isUndo {
			cause := stepFailure{Type: typeOfCause(err)}
			if t.keepsErrors() {
				cause.Message = errorTextOf(err).Message
			}
			u.failure = j.json(cause)
		}
		if isFinal {
			return u.giveUp(j, entry, isUndo, "failed", code, history...)
		} else if !mayRetry {
			return u.giveUp(j, entry, isUndo, "failed", "retries_exhausted", history...)
		} else if u.mayHaveWritten {
			stop = stuck("partly_committed", u.name, "The step has gone on after the end of its transaction. Check its"+
				" work, and then retry or skip the step.")
			return t.save(j, unfinished(entry, isUndo), history...)
		}
		var minimum time.Duration
		if u.isUndoOverdue(entry) {
			minimum = delay
		}
		return t.saveWait(j, entry, sagaWait{For: "retry"}, clamp(orDefault(chosen.delay, delay), minimum, maxDelay), history...)
	})
	return firstError(stored, stop)
}

// undoIfLate is for a worker that was frozen. Its action may have taken effect after another worker
// gave the step up.
func (u *userCode) undoIfLate() error {
	t, stored := u.turn, *u.lateEntry
	if err := t.withJournal(func(j *journal) {
		if row := j.row(t.instance.id, stepRows+u.name); row != nil {
			stored = j.parseEntry(*row)
		}
	}); err != nil || stored.Status != "refused" && isOneOf(stored.Undo, "", "due") {
		return err
	}
	ctx, cancel := context.WithTimeout(valuesOnly{t.ctx}, defaultTimeout) // The attempt has probably been replaced.
	defer cancel()
	ctx = context.WithValue(ctx, stepKey{}, StepInfo{u.name, 1, true})
	err := protect(func() error { return u.undo(ctx, u.key(), u.lateEntry.result) })
	if err == nil {
		return nil
	}
	t.logError(fmt.Sprintf("has run %q after its undo, and has failed to undo it again.", u.name), err)
	return t.withJournal(func(j *journal) { j.reportLateUndo(t.instance.id, u.name, typeOfCause(err)) })
}
