package postrider

import (
	"context"
	"time"

	"postrider/internal/merging"
)

// This file has the transactions of a turn.

type workKind int

const (
	oldWork workKind = 0
	// newWork is stopped by a cancellation.
	newWork workKind = 1
	// userWork has the user's code, whose errors and whose failed commit are the step's.
	userWork workKind = 2
	// onlySaves is a single call of save. On PostgreSQL its statement includes the fence.
	onlySaves workKind = 4
)

func workOf(isUndo bool) workKind {
	if isUndo {
		return oldWork
	}
	return newWork
}

func (t *sagaTurn) withJournal(body func(*journal)) error {
	return t.unfenced(oldWork, func(j *journal) error {
		body(j)
		return nil
	})
}

// unfenced returns a stop, or for userWork also the step's error. After an error of the journal's own
// statements the body has seen empty results, so what it returns does not count.
func (t *sagaTurn) unfenced(work workKind, body func(*journal) error) error {
	ctx := t.ctx
	if work&userWork == 0 {
		var cancel context.CancelFunc
		ctx, cancel = afterGrace(ctx)
		ctx = context.WithValue(ctx, withoutUserCode{}, true)
		defer cancel()
	}
	request := t.mergingFor(ctx, work)
	if request != nil {
		ctx = merging.With(ctx, request)
	}
	var failure error
	isOurs := true
	err := t.handler.transact(ctx, t.attempt, func(j *journal) error {
		j.use(request)
		failure = body(j)
		failure, isOurs = firstError(j.err, failure), j.err != nil || work&userWork == 0
		if !isOurs && isNetworkError(failure) { // It can be that of another connection.
			j.query("SELECT 1")
			isOurs = isOutage(j.err) || isNetworkError(j.err)
		}
		return failure
	})
	// pgx reports a failed rollback instead of its cause, so a step's own timeout would look like an outage.
	switch err = firstError(failure, err); {
	case err == nil || stopOf(err) != nil:
		return err
	case err == errNotStarted:
		return interrupted(err)
	case isConflict(err):
		return snoozed("database_conflict", 200*time.Millisecond)
	case !isOurs && !isOutage(err) && (failure != nil || !isNetworkError(err)):
		return err
	case t.ctx.Err() != nil:
		return interrupted(t.ctx.Err())
	}
	t.handler.worker.logf("The saga %s cannot use its database, and will try again: %v", t.handler.name, err)
	delay := 10 * time.Second
	if isOutage(err) || isNetworkError(err) {
		delay = time.Second
	}
	return &sagaStop{kind: stopInterrupted, cause: &outcome{kind: "snooze", code: "database_failed", delay: delay}, trouble: err}
}

// fenced runs a transaction behind the fence. If it rolls back, so does what the turn remembers.
func (t *sagaTurn) fenced(work workKind, body func(*journal) error) error {
	before, isCommitted, needsTransaction := t.instance, false, false
	defer func() {
		if !isCommitted {
			t.instance = before
		}
	}()
	if err := t.unfenced(work, func(j *journal) error {
		if work&onlySaves != 0 && j.dialect == Postgres {
			t.instance, t.written, t.writtenValues, t.isCancelled = before, nil, map[string]string{}, false
			j.owesFence = true
			if err := body(j); err != nil || !j.owesFence {
				return err
			}
			j.owesFence = false // Nothing was written, and the fence finds out why.
			if needsTransaction = j.merged.Query != nil; needsTransaction {
				return nil
			}
		}
		t.instance, t.written, t.writtenValues = before, nil, map[string]string{} // An application's own driver may repeat the body.
		rowVersion, mustTurnBack := before.rowVersion, false
		if !j.merged.HasBegun {
			rowVersion, mustTurnBack = j.fence(before.id)
		}
		if j.err != nil || rowVersion != before.rowVersion {
			return snoozed("saga_changed", 100*time.Millisecond)
		} else if t.isCancelled = mustTurnBack && !t.isPastPivot(); t.isCancelled && work&newWork != 0 {
			return errTurnBack
		}
		return body(j)
	}); err != nil {
		return err
	}
	if isCommitted = true; needsTransaction {
		t.instance = before
		return t.fenced(work&^onlySaves, body)
	}
	t.rememberValues(t.writtenValues)
	if entry := t.written; entry != nil {
		if t.remember(*entry); entry.Status == "ok" && isOneOf(entry.Undo, "", "due") {
			t.resultBytes += len(entry.result)
		}
	}
	return nil
}

// waitAt returns nil unless the saga waits at this step.
func (t *sagaTurn) waitAt(entry stepEntry) *sagaWait {
	if wait := t.instance.progress.Wait; wait != nil && wait.Step == entry.name {
		return wait
	}
	return nil
}

// save ends the current wait, and stores the entry unless it is nil.
func (t *sagaTurn) save(j *journal, entry *stepEntry, history ...historyLine) error {
	t.instance.progress.Wait = nil
	t.write(j, t.changeFor(j, entry, history))
	return firstError(j.err, j.stepErr)
}

// saveWait stores the entry, and begins a wait. The delay can be noTimer.
func (t *sagaTurn) saveWait(j *journal, entry stepEntry, wait sagaWait, delay time.Duration, history ...historyLine) error {
	wait.Step, wait.Undo = entry.name, entry.Undo == "started"
	t.instance.progress.Wait = &wait
	change := t.changeFor(j, &entry, history)
	if delay != noTimer {
		wait.Timer, change.timer = t.instance.rowVersion+1, &due{delay: delay}
	}
	if t.write(j, change); delay != noTimer {
		j.enqueueTimer(&t.instance, wait.Timer, delay)
	}
	return j.err
}

func (t *sagaTurn) changeFor(j *journal, entry *stepEntry, history []historyLine) sagaWrite {
	change := sagaWrite{state: t.liveState(), history: history}
	if entry != nil {
		change.reason, change.rows = t.alert(*entry), []journalRow{{stepRows + entry.name, entry.state(), j.json(entry), entry.result}}
		if t.instance.store != "" && t.instance.progress.Entries == 0 {
			marker := stepEntry{Kind: "patch", Status: "ok", Code: t.instance.store}
			name := storeMarkerRow
			if t.instance.hasPlainSteps {
				name = plainMarkerRow
			}
			change.rows = append(change.rows, journalRow{name, "done", j.json(marker), "null"})
			t.instance.progress.Entries++
		}
		if t.written = entry; entry.N > t.instance.stepCount() {
			t.instance.progress.Entries++
		}
		if step := t.reached[entry.name]; step != nil {
			for _, row := range [][2]string{{inputRows + entry.name, step.storedInput}, {refusalRows + entry.name, step.refusal},
				{failureRows + entry.name, step.failure}} {
				if row[1] != "" && row[1] != orDefault(t.writtenValues[row[0]], t.values[row[0]]) {
					t.writtenValues[row[0]], change.rows = row[1], append(change.rows, journalRow{row[0], "done", "", row[1]})
				}
			}
		}
	}
	return change
}

func (t *sagaTurn) setDeadline(j *journal) error {
	milliseconds := t.handler.Deadline.Milliseconds()
	t.instance.progress.DeadlineMs = milliseconds
	j.enqueueTimer(&t.instance, deadlineTimer, t.handler.Deadline)
	return t.save(j, nil, historyLine{"deadline", "", "in " + j.json(milliseconds) + " ms"})
}

func (t *sagaTurn) keepsErrors() bool {
	return t.attempt.run == nil || t.attempt.run.KeepErrors == nil || *t.attempt.run.KeepErrors
}

// storeError keeps an error for operators, in the transaction that records the failure.
func (t *sagaTurn) storeError(j *journal, step string, err error) {
	if err == nil || !t.keepsErrors() {
		return
	}
	const upsert = "ON CONFLICT (saga_id, step) DO UPDATE SET reply = excluded.reply, created_at = excluded.created_at"
	j.exec("INSERT INTO @"+barrierColumns+" VALUES (?, ?, 'done', 0, '', ?, "+j.now()+") "+
		j.pick(upsert, "ON DUPLICATE KEY UPDATE reply = VALUES(reply), created_at = VALUES(created_at)", upsert),
		t.instance.id, errorRows+step, j.json(errorTextOf(err)))
}

// keepWaiting writes only if the saga was stuck, and has now got as far as it was.
func (t *sagaTurn) keepWaiting(j *journal, entry stepEntry) error {
	if t.instance.progress.Stuck != nil {
		t.write(j, sagaWrite{state: t.liveState(), reason: t.alert(entry), keepsTimer: true})
	}
	return j.err
}

func (t *sagaTurn) liveState() SagaState {
	if t.instance.progress.TurnedBack {
		return SagaCompensating
	} else if wait := t.instance.progress.Wait; wait != nil && isOneOf(wait.For, "sleep", "signal") {
		return SagaWaiting
	}
	return SagaRunning
}

func (t *sagaTurn) alert(entry stepEntry) string {
	if step := t.reached[entry.name]; step != nil && step.isUndoOverdue(entry) {
		return "undo_failed"
	}
	if t.isPastPivot() && isOneOf(entry.Status, "started", "unfinished") && entry.Attempts > len(t.reached[entry.name].retryDelays) {
		return "retries_exhausted"
	}
	return ""
}

func (t *sagaTurn) write(j *journal, change sagaWrite) {
	instance := &t.instance
	if change.reason == "undo_failed" {
		change.state = SagaUndoFailed
	} else if change.reason == "" && instance.progress.Overdue && !change.state.isFinished() {
		change.reason = "deadline_passed"
	}
	var lines []historyLine
	if instance.isUntouched() {
		instance.version = orDefault(instance.version, t.handler.Version)
		lines = append(lines, historyLine{"started", "", "version " + j.json(instance.version)})
	}
	lines = append(lines, change.history...)
	if change.state != instance.state &&
		!(isOneOf(change.state, SagaRunning, SagaWaiting) && isOneOf(instance.state, SagaRunning, SagaWaiting)) {
		lines = append(lines, historyLine{"state", "", string(instance.state + " -> " + change.state)})
	}
	isNewlyStuck := !isOneOf(change.reason, "", instance.stuckReason)
	if change.reason != "" || instance.stuckReason != "late_undo_failed" {
		instance.stuckReason = change.reason
	}
	instance.state, instance.progress.Stuck, change.history = change.state, change.stuck, lines
	instance.progress.Announce = instance.progress.Announce || t.handler.Announce
	instance.progress.HistorySize += len(lines)
	instance.rowVersion++
	if j.owesFence {
		j.owesFence = isNewlyStuck || !j.writeFenced(instance, change)
		return
	}
	if j.merged.HasBegun {
		j.stepErr = j.endMerged(func(batch *journal) { batch.write(instance, change) }, !isNewlyStuck)
	} else {
		j.write(instance, change)
	}
	if isNewlyStuck && j.stepErr == nil {
		j.announce(instance, "stuck", change.reason, "")
	}
}
