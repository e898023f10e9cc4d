package postrider

import (
	"context"
	"errors"
	"fmt"

	"postrider/internal/merging"
)

// With a pool of pgx, a step needs one round trip before the user's code and one after it.

// mergingFor returns what the driver is asked to do for this kind of work, or nil.
func (t *sagaTurn) mergingFor(ctx context.Context, work workKind) *merging.Request {
	if work&onlySaves != 0 {
		return &merging.Request{IsSingle: true}
	} else if work&userWork == 0 {
		return nil
	}
	sql := t.handler.statements(ctx)
	if sql.err != nil {
		return nil
	}
	// convert_from returns the collation "C", with which the comparison could not use the index.
	id := fmt.Sprintf(`convert_from(decode('%x', 'hex'), 'UTF8') COLLATE "default"`, t.instance.id)
	fence := fmt.Sprintf("FROM @saga_instances AS i WHERE id = %s AND row_version = %d", id, t.instance.rowVersion)
	if work&newWork != 0 && !t.isPastPivot() {
		fence += " AND NOT " + isCancelled
	}
	// BEGIN returns no result, so the fence has to fail. The driver then begins again without it.
	return &merging.Request{Begin: sql.expand("BEGIN; SELECT current_setting(coalesce((SELECT 'role' "+fence+
		" FOR UPDATE), 'This saga has changed or is cancelled, so Postrider reads it again')); "+commitGuard(sagaGuard), nil)}
}

// use records what the driver has made of the request.
func (j *journal) use(request *merging.Request) {
	if request == nil {
		return
	}
	if j.merged = *request; request.Query != nil {
		j.sendQuery, j.sendExec = request.Query, nil
	}
}

// endMerged sends the guard's end, the step's write and, if nothing else has to follow, the commit. An
// error of the write is the journal's, and any other is the step's.
func (j *journal) endMerged(write func(*journal), isLast bool) error {
	batch := []merging.Statement{{Text: "CLOSE " + sagaGuard}}
	collecting := *j.statements
	collecting.sendExec = func(_ context.Context, text string, args ...any) (int64, error) {
		batch = append(batch, merging.Statement{Text: text, Args: args})
		return 0, nil
	}
	if write(&journal{statements: &collecting}); collecting.err != nil {
		j.fail(collecting.err)
		return j.err
	}
	succeeded, err := j.merged.Send(j.ctx, batch, isLast)
	var ofServer interface{ SQLState() string }
	if err == nil || succeeded >= len(batch) {
		return err
	} else if succeeded == 0 && (hasEndedOrFailed(err) || !errors.As(err, &ofServer)) {
		return transactionEnded(err)
	}
	j.fail(explained(err)) // pgx prepares the write before it runs CLOSE.
	return j.err
}
