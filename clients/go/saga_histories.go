package postrider

import (
	"context"
	"strconv"
)

// This file checks stored sagas against changed code.

// SagaMismatch is a stored saga that the worker's code would stop, or would never run.
type SagaMismatch struct {
	Saga, Key string
	// Reason is a stuck reason such as definition_changed, or unknown_saga, or unserved_queue.
	Reason, Step, Detail string
}

// HistoryOptions changes what Client.CheckHistories does.
type HistoryOptions struct {
	// Finished also replays the sagas that have finished.
	Finished bool
	// Queues are those that your workers serve. By default they are the worker's own.
	Queues []string
	// Ignore has the names of the sagas that other programs run.
	Ignore []string
}

// CheckHistories returns the stored sagas that could run again, and that the worker would stop or would
// never run. It runs no step and writes nothing, so tx can be a read-only transaction on a production
// database.
func (c *Client[Tx]) CheckHistories(ctx context.Context, tx Tx, worker *Worker, options HistoryOptions) ([]SagaMismatch, error) {
	if worker == nil || len(worker.sagas) == 0 {
		return nil, invalid("CheckHistories needs a worker that has a saga")
	}
	j := c.journal(ctx, tx)
	check := &historyCheck{HistoryOptions: options, j: j, worker: worker, isFound: map[SagaMismatch]bool{}}
	if check.Queues == nil {
		check.Queues = append([]string{"default"}, worker.queues...)
	}
	condition := " AND finished_at IS NULL"
	if options.Finished {
		condition = ""
	}
	for after, isFull := "", true; isFull; {
		rows := j.query("SELECT id FROM @saga_instances WHERE id > ? AND fingerprint = 'code'"+condition+
			" ORDER BY id LIMIT "+strconv.Itoa(idsPerQuery), after)
		for i := 0; i < len(rows) && j.err == nil; i++ {
			after = rows[i][0]
			check.visit(ctx, after, false)
		}
		isFull = len(rows) == idsPerQuery
	}
	return check.found, firstError(j.err, ctx.Err())
}

type historyCheck struct {
	HistoryOptions
	j       *journal
	worker  *Worker
	found   []SagaMismatch
	isFound map[SagaMismatch]bool
}

// visit also checks the completed children that the saga can still undo.
func (h *historyCheck) visit(ctx context.Context, id string, isChild bool) {
	instance := h.j.instance(id)
	if instance == nil || isChild && (instance.state != SagaCompleted || instance.progress.Pivot || instance.progress.Erased) {
		return
	}
	canRun := isChild || !instance.state.isFinished()
	if !isOneOf(instance.saga, h.Ignore...) {
		h.judge(ctx, instance, canRun)
	}
	if !canRun || instance.progress.Pivot {
		return
	}
	entries, _, _ := h.j.entries(id)
	for _, entry := range entries {
		if entry.Undo != "done" && !entry.Skipped {
			for _, child := range childIDs(id, entry) {
				h.visit(ctx, child, true)
			}
		}
	}
}

func (h *historyCheck) judge(ctx context.Context, instance *sagaInstance, canRun bool) {
	known, queue := h.worker.sagas[instance.saga], instance.progress.Queue
	if canRun && known == nil {
		h.add(instance, stuck("unknown_saga", "", "The worker has no saga with this name."+
			" Keep the old name registered, or ignore it if another program runs it."))
	} else if canRun && !isOneOf(queue, h.Queues...) {
		h.add(instance, stuck("unserved_queue", "", "The saga runs on the queue "+queue+". Keep serving that queue, and name it in Queues."))
	}
	if known == nil {
		return
	}
	handler := *known // An error of the database stays in the journal.
	handler.transact = func(_ context.Context, _ *Attempt, body func(*journal) error) error { return body(h.j) }
	t := newTurn(ctx, &handler, &Attempt{Name: "saga." + handler.name})
	t.isDry = true
	// A running saga can add a step between the two reads of load.
	if mustRun, err := t.load(instance.id); mustRun && err == nil && len(t.order) <= t.instance.stepCount() {
		_, ending := t.replay()
		if stop := stopOf(ending, stopStuck); stop != nil {
			h.add(instance, stop)
		}
	}
}

func (h *historyCheck) add(instance *sagaInstance, stop *sagaStop) {
	if mismatch := (SagaMismatch{instance.saga, instance.key, stop.reason, stop.step, stop.explained().Error()}); !h.isFound[mismatch] {
		h.isFound[mismatch], h.found = true, append(h.found, mismatch)
	}
}
