package postrider

import (
	"strconv"
	"time"
)

// This file has the steps that wait for something else: a timer, a signal, a reply or children.

// waitStep is a sleep if it has no signals.
type waitStep struct {
	*sagaStep
	signals []string
	timeout time.Duration
}

func (w waitStep) await(entry stepEntry, _ bool) error {
	t, wait := w.turn, w.turn.waitAt(entry)
	if w.needsSignal && wait != nil && wait.Timer != 0 {
		wait = nil // A deployment has removed the timeout, so the wait begins again without it.
	}
	return t.fenced(newWork, func(j *journal) error {
		// The clock is read first, so that a signal which was committed before the timeout is seen.
		entry, isDue := entry, j.isDue(t.instance.id, wait)
		signal := j.takeSignal(t.instance.id, w.signals, wait != nil && wait.Timer != 0)
		waitsFor, timedOut := "signal", "timeout"
		if len(w.signals) == 0 {
			waitsFor, timedOut = "sleep", "sleep"
		}
		switch {
		case signal != nil:
			if err := t.checkSize(w.name, signal.reply); err != nil {
				return err
			}
			entry.Status, entry.Code, entry.result = "ok", signal.code, signal.reply
			return t.save(j, &entry, historyLine{"ok", w.name, "signal " + signal.code})
		case isDue:
			entry.Status = "ok"
			return t.save(j, &entry, historyLine{"ok", w.name, timedOut})
		case wait != nil:
			return t.keepWaiting(j, entry)
		}
		history := w.begin(&entry, false)
		return t.saveWait(j, entry, sagaWait{For: waitsFor, Signals: w.signals}, w.timeout, history...)
	})
}

type callStep struct {
	*sagaStep
	command Command
	payload string
	timeout time.Duration
}

func (c *callStep) exchange(entry stepEntry, isUndo bool) error {
	t, wait, id := c.turn, c.turn.waitAt(entry), c.turn.instance.id
	eventType, round := c.command.Type, strconv.Itoa(entry.Round)
	step := t.instance.qualify(c.name)
	commandID := derive(id, step, round)
	if isUndo {
		eventType, commandID = c.command.Undo, derive(id, step, "undo/"+round)
	}
	return t.fenced(workOf(isUndo), func(j *journal) error {
		entry, isDue := entry, j.isDue(id, wait)
		reply := j.reply(id, commandID)
		if reply == nil && isDue {
			reply = j.replyInOutbox(t.handler.replyType(), commandID)
		}
		var history []historyLine
		switch {
		case reply != nil && reply.isOK:
			return c.succeed(j, entry, isUndo, reply.payload)
		case reply != nil:
			return c.refuse(j, entry, isUndo, reply.code)
		case isDue:
			history = c.countError(&entry, isUndo, "timeout")
			if _, mayRetry := c.nextDelay(entry.Attempts, isUndo); !mayRetry {
				return c.giveUp(j, entry, isUndo, "failed", "timeout", history...)
			}
		case wait != nil:
			return t.keepWaiting(j, entry)
		default:
			history = c.begin(&entry, isUndo)
		}
		if !isUndo && !isDue && (c.storedInput != "" || t.hasRoomFor(c.payload)) {
			c.storedInput = c.payload // Only an operator's retry sends the payload of newer code.
		}
		c.payload = orDefault(c.storedInput, c.payload)
		headers := map[string]string{"saga-id": id, "saga-step": step, "saga-command-id": commandID,
			"saga-round": round, "saga-kind": "action", "saga-reply-type": t.handler.replyType()}
		if isUndo {
			headers["saga-kind"] = "undo"
		}
		if t.instance.store != "" && t.instance.hasPlainSteps {
			headers["saga-step"], headers["saga-store"] = c.name, t.instance.store
		}
		j.emitJSON(eventType, c.payload, headers)
		t.rehearsal.answer(j, c, eventType, commandID, isUndo)
		delay := c.timeout
		isReportNext := isUndo && entry.Attempts == len(c.undoDelays) // No pause may delay that.
		if pause, _ := c.nextDelay(entry.Attempts+1, isUndo); delay != noTimer && !isReportNext {
			delay = clamp(delay+pause, 0, maxDelay)
		}
		return t.saveWait(j, entry, sagaWait{For: "reply", Command: commandID}, delay,
			append(history, c.lineIf(entry.Attempts <= maxRecordedErrors, "sent", eventType)...)...)
	})
}

type childrenStep struct {
	*sagaStep
	saga, queue    string
	version, count int
	input          func(index int, isNew bool) (string, error)
	inputs         []string
}

func (c *childrenStep) advance(entry stepEntry, isUndo bool) error {
	if c.isNew() {
		return c.start(entry)
	}
	return c.turn.fenced(workOf(isUndo), func(j *journal) error {
		ids := c.latestIDs(j, entry)
		children := j.children(ids)
		if len(children) != len(ids) {
			return stuck("journal_damaged", c.name, "A child's row in saga_instances is missing. Restore it.")
		} else if isUndo {
			return c.undo(j, entry, children)
		}
		return c.collect(j, entry, ids, children)
	})
}

// latestIDs follows an operator's retry, which replaces the failed children by new ones.
func (c *childrenStep) latestIDs(j *journal, entry stepEntry) (ids []string) {
	if entry.Round > 0 {
		if row := j.row(c.turn.instance.id, childrenRows+c.name); row != nil {
			j.fail(decodeExactly(row.reply, &ids))
			return ids
		}
	}
	return childIDs(c.turn.instance.id, entry)
}

func (c *childrenStep) start(entry stepEntry) error {
	t := c.turn
	if c.count > maxSagaChildren {
		return stuck("limit_exceeded", c.name, "A step can have 10000 children. Give each a batch.")
	}
	ids, queue, version := make([]string, c.count), c.queue, c.version
	if known := t.handler.worker.sagas[c.saga]; known != nil {
		queue, version = orDefault(queue, known.Queue), orDefault(version, known.Version)
	}
	entry.Saga, entry.Children = c.saga, c.count
	history := c.begin(&entry, false)
	return t.fenced(newWork, func(j *journal) error {
		if c.count == 0 {
			return c.succeed(j, entry, false, "[]")
		}
		for i, input := range c.inputs {
			key := childKey(t.instance.id, c.name, i)
			ids[i] = j.start(c.saga, key, input, orDefault(queue, t.instance.progress.Queue), version, t.instance.id)
		}
		return c.waitFor(j, entry, ids, history...)
	})
}

func (c *childrenStep) collect(j *journal, entry stepEntry, ids []string, children []sagaInstance) error {
	var live []string
	var failed *sagaInstance
	for i, child := range children {
		if !child.state.isFinished() {
			live = append(live, child.id)
		} else if child.state != SagaCompleted && failed == nil {
			failed = &children[i]
		}
	}
	switch {
	case len(live) > 0 && (failed == nil || c.turn.isPastPivot()):
		return c.waitFor(j, entry, live)
	case failed != nil && failed.state == SagaAbandoned:
		return c.giveUp(j, entry, false, "failed", "abandoned")
	case failed != nil:
		return c.giveUp(j, entry, false, "failed", failed.failureCode)
	}
	results, fits := j.results(ids, maxChildResultBytes)
	if !fits {
		return stuck("limit_exceeded", c.name, "The results of a step's children can have 4 MiB.")
	}
	return c.succeed(j, entry, false, results)
}

func (c *childrenStep) undo(j *journal, entry stepEntry, children []sagaInstance) error {
	var live []string
	isAnyKept := false
	for _, child := range children {
		if child.state == SagaCompleted && (child.progress.Pivot || child.progress.Erased) {
			isAnyKept = true
		} else if child.state == SagaCompleted || !child.state.isFinished() {
			if live = append(live, child.id); c.turn.waitAt(entry) == nil {
				j.deliver(entry.Saga, child.id, journalRow{undoRow, "done", "", "null"}, child.progress.Queue)
			}
		}
	}
	if len(live) > 0 {
		history := c.begin(&entry, true)
		return c.waitFor(j, entry, live, history...)
	} else if isAnyKept {
		return c.giveUp(j, entry, true, "failed", "child_past_pivot")
	}
	return c.succeed(j, entry, true, "null")
}

// waitFor chooses the lowest ID. IDs are hashes, so about half of the other children end before it.
func (c *childrenStep) waitFor(j *journal, entry stepEntry, ids []string, history ...historyLine) error {
	lowest := ids[0]
	for _, id := range ids {
		if id < lowest {
			lowest = id
		}
	}
	if wait := c.turn.waitAt(entry); wait != nil && wait.Child == lowest {
		return c.turn.keepWaiting(j, entry)
	}
	return c.turn.saveWait(j, entry, sagaWait{For: "children", Child: lowest}, noTimer, history...)
}
