package postrider

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	turnLength = time.Minute
	maxRecheck = 30 * time.Second
	// deploymentLength is how long a saga is left to newer code before it counts as stuck.
	deploymentLength = 10 * time.Minute
	// maxIgnoredStops ends a loop that repeats a step until it succeeds.
	maxIgnoredStops = 2 * maxSagaSteps
)

// sagaTurn is one run of a saga's function. It replays the journal, performs new steps, and then ends,
// waits or compensates. Its methods return a *sagaStop unless they say otherwise.
type sagaTurn struct {
	ctx       context.Context
	handler   *sagaHandler
	attempt   *Attempt
	rehearsal *sagaRehearsal // is nil except under Client.RunSaga
	isDry     bool           // A dry turn only replays, and stops where it would write.
	goroutine string
	endsAt    time.Time

	instance     sagaInstance
	entries      map[string]stepEntry
	order        []string
	reached      map[string]*sagaStep
	unreached    map[string]bool
	lastReached  string
	active       string
	isCancelled  bool
	resultBytes  int
	ignoredStops int
	written      *stepEntry

	// values has the inputs, refusals and failures of the steps, by the names of their rows.
	values, writtenValues map[string]string
	inputBytes            int
	// displaced has what stored commands and children were given, where the function gives them something else now.
	displaced map[string]bool
	patches   map[string]bool

	// How the turn has found the saga stuck. An outside step clears that mark whenever it begins.
	foundReason string
	foundMark   *stuckMark

	mutex    sync.Mutex // Another goroutine that starts a step uses only the fields below.
	stopped  error
	hasEnded bool
}

func newTurn(ctx context.Context, handler *sagaHandler, attempt *Attempt) *sagaTurn {
	rehearsal, _ := ctx.Value(rehearsalKey{}).(*sagaRehearsal)
	return &sagaTurn{ctx: ctx, handler: handler, attempt: attempt, rehearsal: rehearsal, endsAt: time.Now().Add(turnLength),
		entries: map[string]stepEntry{}, reached: map[string]*sagaStep{}, unreached: map[string]bool{},
		values: map[string]string{}, displaced: map[string]bool{}, patches: map[string]bool{}}
}

func (t *sagaTurn) run(id string) error {
	mustRun, err := t.prepare(id)
	t.foundReason, t.foundMark = t.instance.stuckReason, t.instance.progress.Stuck
	if mustRun && err == nil {
		err = t.conclude(t.replay())
	}
	if stop := stopOf(err, stopStuck); stop != nil {
		if err := t.leaveToNewerCode(stop); err != nil {
			return err
		}
		return t.report(stop)
	}
	return err
}

// leaveToNewerCode puts the job off during a deployment, until a worker with that code has had time to come.
func (t *sagaTurn) leaveToNewerCode(stop *sagaStop) error {
	isNewer := stop.reason == "unknown_version"
	for name := range t.unreached {
		isNewer = isNewer || stop.reason == "definition_changed" && t.entries[name].Kind == "patch"
	}
	if !isNewer || t.attempt.run == nil {
		return nil
	} else if age := time.Since(parseTime(t.attempt.run.Event.CreatedAt)); age < deploymentLength {
		return snoozed("newer_saga", clamp(age/10, time.Second, 15*time.Second))
	}
	return nil
}

func (t *sagaTurn) load(id string) (mustRun bool, err error) {
	err = t.withJournal(func(j *journal) {
		instance := j.instanceForTurn(id)
		if instance == nil {
			return
		}
		t.instance = *instance
		if mustRun = !instance.state.isFinished() || t.mustReopen(j); !mustRun || instance.isUntouched() && instance.progress.Entries == 0 {
			return
		}
		entries, values, marker := j.entries(id)
		if len(entries) > 0 {
			t.instance.store, t.instance.hasPlainSteps = marker.Code, stepRows+marker.name == plainMarkerRow
		}
		t.rememberValues(values)
		for _, entry := range entries {
			t.remember(entry)
			if t.resultBytes += len(entry.result); !entry.Skipped && entry.name != rerunMarker {
				t.unreached[entry.name] = true
			}
		}
	})
	return mustRun, err
}

func (t *sagaTurn) remember(entry stepEntry) {
	if _, isKnown := t.entries[entry.name]; !isKnown {
		t.order = append(t.order, entry.name)
	}
	t.entries[entry.name] = entry
}

func (t *sagaTurn) rememberValues(values map[string]string) {
	for row, text := range values {
		if strings.HasPrefix(row, inputRows) {
			t.inputBytes += len(text) - len(t.values[row])
		}
		t.values[row] = text
	}
}

func (t *sagaTurn) mustReopen(j *journal) bool {
	return !t.instance.progress.Erased &&
		(t.isDry || t.instance.state == SagaCompleted && !t.isPastPivot() && j.row(t.instance.id, undoRow) != nil)
}

func (t *sagaTurn) isPastPivot() bool { return t.instance.progress.Pivot }

func (t *sagaTurn) prepare(id string) (mustRun bool, err error) {
	if mustRun, err = t.load(id); !mustRun || err != nil {
		return false, err
	}
	progress, isKnown := &t.instance.progress, t.instance.version <= t.handler.Version
	if queue := t.handler.Queue; isKnown && t.instance.isUntouched() && queue != "" && queue != progress.Queue {
		if err := t.fenced(oldWork, func(j *journal) error {
			progress.Queue = queue
			return t.save(j, nil)
		}); err != nil {
			return false, err
		}
	}
	if t.attempt.Queue != progress.Queue { // A serial key holds within one queue only.
		return false, t.withJournal(func(j *journal) { j.enqueueTurn(t.instance.saga, id, progress.Queue) })
	} else if isKnown && t.instance.state == SagaCompleted {
		return true, t.fenced(oldWork, func(j *journal) error { return t.turnBack(j, "cancelled", true) })
	} else if isKnown && t.handler.Deadline != 0 && len(t.order) == 0 && progress.DeadlineMs == 0 {
		return true, t.fenced(oldWork, t.setDeadline)
	}
	return true, nil
}

// replay runs the function. It returns its result as JSON, the refusal that has left it, or a stop.
func (t *sagaTurn) replay() (result string, ending error) {
	if t.instance.version > t.handler.Version {
		return "", stuck("unknown_version", "", fmt.Sprintf("The saga has version %d, but a worker has only %d."+
			" Deploy the newer code.", t.instance.version, t.handler.Version))
	} else if len(t.order) != t.instance.stepCount() {
		return "", stuck("journal_damaged", "", fmt.Sprintf("The journal has %d of %d steps."+
			" Restore the saga's rows of saga_barrier.", len(t.order), t.instance.stepCount()))
	}
	t.goroutine = currentGoroutine()
	var value any
	if err := protect(func() (err error) {
		value, err = t.handler.call(t)
		return err
	}); err == nil {
		result, ending = t.encodeResult("", value)
	} else if refused, ok := errors.AsType[refusal](err); ok {
		ending = refused
	} else {
		ending = t.stopFor(err, t.lastReached, "The function")
	}
	t.mutex.Lock()
	ending, t.stopped, t.hasEnded = firstError(t.stopped, ending), nil, true
	t.mutex.Unlock()
	if len(t.unreached) > 0 && stopOf(ending, stopStuck, stopInterrupted) == nil {
		return "", t.notReached("ends")
	}
	return result, ending
}

func (t *sagaTurn) conclude(result string, ending error) error {
	if stop := stopOf(ending); stop != nil && stop.kind != stopTurnBack &&
		!(isOneOf(stop.reason, "handler_failed", "invalid_result", "limit_exceeded") && len(t.unreached) == 0) {
		return stop
	}
	if !t.instance.progress.TurnedBack {
		err := t.fenced(oldWork, func(j *journal) error { return t.completeOrTurnBack(j, result, ending) })
		if err != nil || !t.instance.progress.TurnedBack {
			return err
		}
	}
	for _, key := range slices.Backward(t.order) {
		if err := t.undo(t.entries[key]); err != nil {
			return err
		}
	}
	state := SagaCompensated
	if t.instance.progress.Cancelled {
		state = SagaCancelled
	}
	return t.fenced(oldWork, func(j *journal) error { return t.finish(j, state, "") })
}

func (t *sagaTurn) completeOrTurnBack(j *journal, result string, ending error) error {
	refused, isRefused := ending.(refusal)
	switch code := cleanCode(string(refused)); {
	case isRefused && !t.isPastPivot():
		return t.turnBack(j, code, false)
	case t.isCancelled:
		if row := j.row(t.instance.id, cancelRow); row != nil && row.code != "" {
			return t.turnBack(j, row.code, false)
		}
		return t.turnBack(j, "cancelled", true)
	case isRefused:
		return stuck("refused_after_pivot", t.lastReached, "The refusal "+code+" has left the function after its pivot.")
	case ending != nil:
		return ending
	}
	return t.finish(j, SagaCompleted, result)
}

func (t *sagaTurn) turnBack(j *journal, code string, isCancelled bool) error {
	t.instance.progress.TurnedBack, t.instance.progress.Cancelled, t.instance.failureCode = true, isCancelled, code
	if count := len(t.order); count > 0 {
		if last := t.entries[t.order[count-1]]; last.Status == "started" {
			last.Status, last.Code = "cancelled", code
			return t.save(j, &last, historyLine{"cancelled", last.name, code})
		}
	}
	return t.save(j, nil)
}

func (t *sagaTurn) undo(entry stepEntry) error {
	if entry.Skipped {
		return nil
	}
	step := t.reached[entry.name]
	if isOneOf(entry.Undo, "due", "started") || entry.Undo == "" && entry.Status == "ok" && step.hasUndo {
		if entry.Undo != "started" {
			entry.Undo, entry.Attempts, entry.Repeated, entry.Lost = "due", 0, false, 0
		}
		if !step.hasUndo {
			return lostUndo(entry.name)
		} else if err := t.checkTime(); err != nil {
			return err
		} else if err := t.advance(step, entry, true); err != nil {
			return err
		}
	}
	if t.entries[entry.name].Undo == "failed" {
		return stuck("undo_failed", entry.name, "The step's undo has failed. Retry it, or undo the step by hand and skip it.")
	}
	return nil
}

func lostUndo(step string) error {
	return stuck("definition_changed", step, "The step was stored with an undo, but has none now.")
}

// advance takes an action or an undo as far as it can go, and suspends the saga if it then waits.
func (t *sagaTurn) advance(step *sagaStep, entry stepEntry, isUndo bool) error {
	if err := step.attempt(entry, isUndo); err != nil || t.instance.progress.Wait == nil {
		return err
	} else if step.isUndoOverdue(t.entries[entry.name]) && !step.isUndoOverdue(entry) {
		return stuck("undo_failed", entry.name, "The step's undo keeps failing. It is retried slowly until it succeeds.")
	}
	return errSuspended
}

func (t *sagaTurn) finish(j *journal, state SagaState, result string) error {
	change := sagaWrite{state: state}
	if t.instance.progress.Wait = nil; result != "" {
		change.rows = []journalRow{{resultRow, "done", "", result}}
	}
	t.write(j, change)
	if j.announce(&t.instance, string(state), t.instance.failureCode, result); t.instance.parentID != "" {
		j.wakeParent(&t.instance)
	}
	return nil
}

func (t *sagaTurn) report(stop *sagaStop) error {
	mark := &stuckMark{Step: stop.step, Turns: 1}
	change := sagaWrite{state: SagaNeedsDecision, reason: stop.reason, stuck: mark, keepsTimer: t.instance.progress.Wait != nil}
	if t.foundMark != nil && t.foundMark.Step == stop.step && t.foundReason == stop.reason {
		mark.Turns = t.foundMark.Turns + 1
	}
	if now := t.instance.progress.Stuck; now == nil || now.Step != stop.step || t.instance.stuckReason != stop.reason {
		change.history = []historyLine{{"stuck", stop.step, stop.reason + ": " + stop.note}}
	}
	if isOneOf(stop.reason, "unknown_version", "definition_changed") {
		change.state = SagaNeedsVersion
	}
	if t.rehearsal == nil && (change.state == SagaNeedsVersion || isOneOf(stop.reason, "handler_failed", "refused_after_pivot")) {
		mark.Timer = t.instance.rowVersion + 1
	}
	err := t.fenced(oldWork, func(j *journal) error {
		t.storeError(j, stop.step, stop.cause)
		if t.write(j, change); mark.Timer != 0 {
			j.enqueueTimer(&t.instance, mark.Timer, doubled(mark.Turns-1, maxRecheck))
		}
		return nil
	})
	if err == nil && t.rehearsal != nil {
		t.rehearsal.stops[t.instance.id] = stop
	}
	if place := ""; err == nil && change.history != nil {
		if stop.step != "" {
			place = fmt.Sprintf(" at %q", stop.step)
		}
		t.logError("is stuck with "+stop.reason+place+". "+stop.note, stop.cause)
	}
	return err
}

// doubled returns one second, doubled that many times.
func doubled(times int, limit time.Duration) time.Duration {
	if times > 10 {
		return limit
	}
	return clamp(time.Second<<times, 0, limit)
}

// halt returns the first stop of the function, which is err if there has been none.
func (t *sagaTurn) halt(err error) error {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.stopped = firstError(t.stopped, err)
	return t.stopped
}

// reach returns the entry of a step that has succeeded, and a *StepError for any other outcome.
// The function define fills in the step, and checks its arguments.
func (t *sagaTurn) reach(name string, define func(*sagaStep) error) (entry stepEntry, err error) {
	if err := t.checkCaller(name); err != nil {
		return entry, err
	}
	t.active = name
	step := &sagaStep{turn: t, name: name}
	err = protect(func() (err error) {
		if err := firstError(checkShortName("a step's name", name), define(step)); err != nil {
			return stuck("handler_failed", step.label(), "A step has an invalid argument. The worker's log has the details.").because(err)
		}
		t.rehearsal.intercept(step)
		entry, err = t.settle(step)
		return err
	})
	if t.active = ""; err != nil {
		err = t.stopFor(err, step.label(), "The step")
	}
	if err := t.halt(err); err != nil {
		return entry, err
	} else if entry.Status != "ok" {
		var cause stepFailure
		_ = decodeExactly(t.values[failureRows+name], &cause) // Without the row, it stays empty.
		return entry, &StepError{name, entry.Code, entry.Status == "failed" && t.values[refusalRows+name] == "", cause.Type, cause.Message}
	}
	return entry, nil
}

// patched returns false if the saga has passed this place under code that lacked the marker.
func (t *sagaTurn) patched(patch string, isDeprecated bool) (bool, error) {
	name := "@patch/" + patch
	if err := t.checkCaller(name); err != nil {
		return false, err
	} else if hasPatch, isKnown := t.patches[name]; isKnown {
		return hasPatch, nil
	}
	_, isStored := t.entries[name]
	if t.patches[name] = isStored || !t.hasGoneFurther(); !t.patches[name] {
		return false, nil
	}
	_, err := t.reach(name, func(step *sagaStep) error {
		step.kind, step.attempt = "patch", func(entry stepEntry, _ bool) error {
			entry.Skipped = isDeprecated
			return t.fenced(newWork, func(j *journal) error { return step.succeed(j, entry, false, "null") })
		}
		return checkShortName("a patch's name", patch)
	})
	return err == nil, err
}

// hasGoneFurther tells whether an earlier turn has passed the place that the function has reached.
func (t *sagaTurn) hasGoneFurther() bool {
	return len(t.unreached) > 0 || t.instance.progress.TurnedBack || t.instance.state.isFinished()
}

func (t *sagaTurn) checkCaller(name string) error {
	t.mutex.Lock()
	hasEnded, stopped := t.hasEnded, t.stopped
	t.mutex.Unlock()
	misplaced := func(note string) error { return stuck("handler_failed", (&sagaStep{name: name}).label(), note) }
	switch {
	case currentGoroutine() != t.goroutine:
		err := misplaced("The step starts on another goroutine than the saga's function. Take one step at a time," +
			" and use Map for work that runs at the same time.")
		if hasEnded { // It may be too late to stop the saga.
			t.handler.worker.logf("The step %q of the saga %s has not run: %v", name, t.handler.name, err)
		}
		_ = t.halt(err)
		return err
	case hasEnded:
		return t.halt(misplaced("The step starts in an undo, or after the function has ended."))
	case t.active != "":
		return t.halt(misplaced(fmt.Sprintf("The step starts while %q runs. Steps cannot be nested.", t.active)))
	case stopped != nil:
		if t.ignoredStops++; t.ignoredStops > maxIgnoredStops {
			panic(stopped) // replay recovers it.
		}
	}
	return stopped
}

func (t *sagaTurn) settle(step *sagaStep) (stepEntry, error) {
	name := step.name
	entry, isStored := t.entries[name]
	if t.reached[name] != nil {
		return entry, stuck("handler_failed", name, "The function uses the step's name twice. In a loop, add a key.")
	} else if !isStored {
		entry = stepEntry{N: len(t.order) + 1, Kind: step.kind, Status: "started", name: name, result: "null"}
	} else if err := t.compare(step, entry); err != nil {
		return entry, err
	}
	t.reached[name], t.lastReached = step, name
	delete(t.unreached, name)
	hasTimedOut := entry.Status == "ok" && entry.Code == "" && !entry.Skipped
	if step.needsSignal && hasTimedOut && !t.hasGoneFurther() {
		return entry, stuck("definition_changed", name,
			"The wait has timed out, but has no timeout now. Restore the timeout until the saga has gone on.")
	}
	if step.checkInput != nil && !entry.Skipped {
		if err := step.checkInput(t.values[inputRows+name]); err != nil {
			return entry, err
		}
	}
	if entry.Status == "started" {
		if err := t.admit(name); err != nil {
			return entry, err
		} else if entry.N > maxSagaSteps {
			return entry, stuck("limit_exceeded", name, "A saga can have 5000 steps. Use child sagas, or start a new saga to continue.")
		} else if err := t.advance(step, entry, false); err != nil {
			return entry, err
		}
		entry = t.entries[name]
	}
	if entry.Status == "cancelled" {
		return entry, errTurnBack
	} else if entry.Status != "failed" || isOneOf(entry.Undo, "", "done") || entry.Skipped {
		return entry, nil
	} else if err := t.admit(name); err != nil {
		return entry, err
	}
	return entry, t.undo(entry)
}

func (t *sagaTurn) compare(step *sagaStep, entry stepEntry) error {
	switch {
	case entry.Kind != step.kind:
		return stuck("definition_changed", step.name,
			"The step was stored as a "+entry.Kind+", but is now a "+step.kind+". Give it a new name.")
	case entry.Status == "unfinished" || entry.Undo == "unfinished":
		return stuck("partly_committed", step.name,
			"The step has committed in the middle of its work. Check that work, and then retry or skip the step.")
	case !isOneOf(entry.Undo, "", "done") && !step.hasUndo && !entry.Skipped && !t.isPastPivot():
		return lostUndo(step.name)
	}
	return nil
}

// admit precedes all new work.
func (t *sagaTurn) admit(name string) error {
	switch {
	case len(t.unreached) > 0:
		return t.notReached(fmt.Sprintf("starts %q", name))
	case t.instance.progress.TurnedBack:
		return errTurnBack
	case t.isDry:
		return errSuspended
	}
	return t.checkTime()
}

func (t *sagaTurn) notReached(what string) error {
	first := 0
	for !t.unreached[t.order[first]] {
		first++
	}
	return stuck("definition_changed", t.order[first], fmt.Sprintf("The function %s before it has reached the stored step %q."+
		" Restore that step, and make the change under Patched or a new version.", what, t.order[first]))
}

func (t *sagaTurn) checkTime() error {
	if err := t.ctx.Err(); err != nil {
		return interrupted(err)
	} else if time.Now().After(t.endsAt) {
		return snoozed("long_turn", time.Millisecond)
	}
	return nil
}

func (t *sagaTurn) stopFor(err error, step, subject string) error {
	if stopOf(err) != nil {
		return err
	} else if t.ctx.Err() != nil {
		return interrupted(t.ctx.Err())
	}
	return stuck("handler_failed", step, subject+" has failed with "+typeOfCause(err)+". The worker's log has the details.").because(err)
}

func (t *sagaTurn) misused(note string, cause error) error {
	return stuck("handler_failed", t.lastReached, note+" The worker's log has the details.").because(cause)
}

// encodeResult takes the result of a step, or of the function if step is empty.
func (t *sagaTurn) encodeResult(step string, value any) (result string, err error) {
	if err := protect(func() (err error) {
		result, err = encodeSagaValue("a result", value)
		return err
	}); err != nil {
		return "", stuck("invalid_result", step, fmt.Sprintf("A result of the type %T is not JSON of at most 1 MiB."+
			" Change the code, and resume the saga.", value)).because(err)
	} else if step == "" {
		return result, nil
	}
	return result, t.checkSize(step, result)
}

func (t *sagaTurn) checkSize(step, result string) error {
	if t.resultBytes+len(result) > maxJournalBytes {
		return stuck("limit_exceeded", step, "The results of a saga's steps can have 16 MiB. Return IDs instead.")
	}
	return nil
}

func (t *sagaTurn) logError(text string, err error) {
	if panicked, ok := errors.AsType[*PanicError](err); ok {
		text += fmt.Sprintf("\n%v\n\n%s", err, panicked.Stack)
	} else if err != nil {
		text += fmt.Sprintf("\n%+v", err)
	}
	t.handler.worker.logf("Saga %s %s %s", t.instance.saga, t.instance.id, text)
	if t.handler.worker.report(t.ctx, t.attempt, err); t.rehearsal != nil && err != nil {
		t.rehearsal.run.Errors = append(t.rehearsal.run.Errors, err)
	}
}
