package postrider

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"sort"
	"strconv"
	"strings"
	"time"

	"postrider/internal/merging"
)

const (
	barrierColumns = "saga_barrier (saga_id, step, state, round_no, code, reply, created_at)"
	recentEvents   = "100000"
	idsPerQuery    = 500
)

// sagaJobDelays are used only by crashes and timeouts, because a turn answers each error with a snooze.
var sagaJobDelays = func() []time.Duration {
	delays := make([]time.Duration, maxRetries)
	for i := range delays {
		if delays[i] = time.Second; i >= 16 {
			delays[i] = 30 * time.Second
		}
	}
	return delays
}()

// journal has the statements of docs/internals/saga-journal.md.
type journal struct {
	*statements
	tx     any
	traced func(headers map[string]string) map[string]string
	cause  string
	// owesFence is true while the transaction has left its fence to writeFenced.
	owesFence bool
	// merged says what the driver sends together. If it has begun, the fence and the guard have run.
	merged merging.Request
	// stepErr is what endMerged has returned.
	stepErr error
}

// isCancelled depends on the instance i, so that MySQL takes its snapshot only when that is locked.
const isCancelled = "EXISTS (SELECT 1 FROM @saga_barrier WHERE saga_id = i.id AND step IN ('" + cancelRow + "', '" + undoRow + "'))"

func (c *Client[Tx]) journal(ctx context.Context, tx Tx) *journal {
	traced := func(headers map[string]string) map[string]string { return c.traced(ctx, causeOf(ctx), headers) }
	return &journal{statements: c.statements(ctx, tx), tx: tx, traced: traced, cause: inheritedCause(ctx)}
}

func (j *journal) start(name, key, input, queue string, version int, parentID string) string {
	id, now := sagaID(name, key), j.now()
	progress := sagaProgress{Queue: queue, Cause: j.cause, stored: initialProgress}
	if j.insertIfAbsent("saga_instances (id, saga, version, fingerprint, saga_key, parent_id, state, saga_data, progress,"+
		" failure_code, stuck_reason, row_version, started_at, updated_at, next_timer_at)"+
		" VALUES (?, ?, ?, 'code', ?, ?, 'running', ?, ?, '', '', 1, "+repeated(now, 3)+")",
		id, name, version, key, orNull(parentID), input, j.encodeProgress(progress)) {
		j.enqueueTurn(name, id, queue)
	} else if parentID == "" && j.err == nil {
		j.checkSameInput(id, input)
	}
	return id
}

// checkSameInput compares values and not texts, because another client may have started the saga.
func (j *journal) checkSameInput(id, input string) {
	valueOf := func(text string) (value any) {
		decoder := json.NewDecoder(strings.NewReader(text))
		decoder.UseNumber()
		_ = decoder.Decode(&value) // Both texts are JSON.
		return value
	}
	row := j.selectLatest("SELECT saga_data, progress FROM @saga_instances WHERE id = ?", id)
	progress, _ := valueOf(row[1]).(map[string]any)
	if j.err == nil && progress["erased"] != true && !reflect.DeepEqual(valueOf(row[0]), valueOf(input)) {
		j.fail(fmt.Errorf("%w (a saga with this name and key was started with other input)", ErrKeyReused))
	}
}

// send uses the queue if the saga has not started, or if this transaction cannot see it yet.
func (j *journal) send(name, id string, row journalRow, queue string) SendOutcome {
	j.lockSQLite(id)
	outcome := SendNotStarted
	if rows := j.query("SELECT state, progress FROM @saga_instances WHERE id = ?", id); len(rows) > 0 {
		progress := j.parseProgress(rows[0][1])
		if SagaState(rows[0][0]).isFinished() {
			return SendFinished
		} else if row.step == cancelRow && progress.Pivot {
			return SendPastPivot
		}
		outcome, queue = SendAccepted, progress.Queue
	}
	if !j.deliver(name, id, row, queue) {
		return SendDuplicate
	}
	return outcome
}

func (j *journal) deliver(name, id string, row journalRow, queue string) bool {
	isNew := j.insertIfAbsent(barrierColumns+" VALUES (?, ?, ?, 0, ?, ?, "+j.now()+")", id, row.step, row.state, row.code, row.reply)
	if isNew {
		j.enqueueTurn(name, id, queue)
	}
	return isNew
}

func (j *journal) storeReply(name, id, commandID string, reply *sagaReply) {
	row := journalRow{replyRows + commandID, "refused", reply.code, reply.payload}
	if reply.isOK {
		row.state = "done"
	}
	j.lockSQLite(id)
	if rows := j.query("SELECT progress FROM @saga_instances WHERE id = ? AND saga = ? AND fingerprint = 'code'"+
		" AND finished_at IS NULL", id, name); len(rows) > 0 {
		j.deliver(name, id, row, j.parseProgress(rows[0][0]).Queue)
	}
}

// lockSQLite precedes a read, because SQLite does not let a transaction that has read wait to write.
func (j *journal) lockSQLite(id string) {
	if j.dialect == SQLite {
		j.exec("UPDATE @saga_instances SET row_version = row_version WHERE id = ?", id)
	}
}

// sagaJob is the payload of a turn or a timer.
type sagaJob struct {
	ID    string `json:"id"`
	Timer int64  `json:"timer,omitempty"`
}

func (j *journal) enqueueTurn(name, id, queue string) {
	j.enqueueJob(NewJob{Name: "saga." + name, Payload: sagaJob{ID: id}, Queue: queue, SerialKey: id})
}

func (j *journal) enqueueTimer(instance *sagaInstance, timer int64, delay time.Duration) {
	j.enqueueJob(NewJob{Name: "saga." + instance.saga, Payload: sagaJob{instance.id, timer},
		Queue: instance.progress.Queue, Delay: delay})
}

func (j *journal) enqueueJob(given NewJob) {
	given.RetryDelays, given.MaxDeaths, given.OnFailed = sagaJobDelays, len(sagaJobDelays), SkipAfterFailure
	job, err := given.prepare()
	if j.fail(err); j.err == nil {
		job.event.Headers = withCause(j.traced(nil), j.cause)
		j.enqueue(job, nil, false)
	}
}

func (j *journal) emitJSON(eventType, body string, headers map[string]string) {
	j.emit(&Event{newID(), eventType, Aggregate{}, jsonType, j.traced(headers), []byte(body)}, nil, nil, nil)
}

func (j *journal) forUpdate() string { return j.pick(" FOR UPDATE", " FOR UPDATE", "") }

// lockProgress updates the row, because a mere lock would let a turn at REPEATABLE READ keep an older
// snapshot.
func (j *journal) lockProgress(id string) (name string, progress sagaProgress) {
	j.exec("UPDATE @saga_instances SET updated_at = "+j.now()+" WHERE id = ?", id)
	if rows := j.query("SELECT saga, progress FROM @saga_instances WHERE id = ?"+j.forUpdate(), id); len(rows) > 0 {
		return rows[0][0], j.parseProgress(rows[0][1])
	}
	return "", progress
}

func (j *journal) fireTimer(id string, timer int64) {
	name, progress := j.lockProgress(id)
	if timer == deadlineTimer && name != "" { // The program runs this job itself, but a test has no program.
		j.send(name, id, journalRow{cancelRow, "done", "deadline", "null"}, progress.Queue)
	}
	if progress.Wait != nil && progress.Wait.Timer == timer {
		j.exec("UPDATE @saga_instances SET next_timer_at = "+j.now()+" WHERE id = ? AND next_timer_at > "+j.now(), id)
	} else if progress.Stuck == nil || progress.Stuck.Timer != timer {
		return
	}
	j.enqueueTurn(name, id, progress.Queue)
}

func (j *journal) wakeParent(child *sagaInstance) {
	name, progress := j.lockProgress(child.parentID)
	if wait := progress.Wait; wait != nil && (wait.Child == child.id || child.state != SagaCompleted && !wait.Undo) {
		j.enqueueTurn(name, child.parentID, progress.Queue)
	}
}

func (j *journal) parseProgress(text string) sagaProgress {
	progress := sagaProgress{stored: text}
	j.fail(json.Unmarshal([]byte(text), &progress))
	return progress
}

func (j *journal) encodeProgress(progress sagaProgress) string {
	fields := map[string]json.RawMessage{}
	j.fail(json.Unmarshal([]byte(progress.stored), &fields))
	delete(fields, "wait")
	delete(fields, "stuck")
	j.fail(json.Unmarshal([]byte(j.json(progress)), &fields))
	return j.json(fields)
}

func (j *journal) number(text string) int64 {
	value, err := strconv.ParseInt(text, 10, 64)
	j.fail(err)
	return value
}

// noStore replaces the columns that only a turn reads.
const noStore = "'' AS store, 0 AS plain"

// instance returns nil if there is none.
func (j *journal) instance(id string) *sagaInstance { return j.instanceWith(id, noStore) }

// instanceForTurn also reads the store that applies if the saga has no steps yet.
func (j *journal) instanceForTurn(id string) *sagaInstance {
	return j.instanceWith(id, "(SELECT substr(name, 1, 36) FROM @postrider_schema WHERE number = 0 AND substr(name, 38) = 'keys')"+
		" AS store, (SELECT plain_steps FROM @postrider_schema WHERE number = 0) AS plain")
}

func (j *journal) instanceWith(id, storeColumns string) *sagaInstance {
	if found := j.instances("saga_data", storeColumns, "id = ?", id); len(found) > 0 {
		return found[0]
	}
	return nil
}

func (j *journal) instances(inputColumn, storeColumns, where string, args ...any) (found []*sagaInstance) {
	for _, row := range j.query("SELECT id, saga, saga_key, parent_id, state, failure_code, stuck_reason, version, row_version,"+
		" progress, "+inputColumn+", "+storeColumns+" FROM @saga_instances WHERE "+where, args...) {
		found = append(found, &sagaInstance{row[0], row[1], row[2], row[3], SagaState(row[4]), row[5], row[6], int(j.number(row[7])),
			j.number(row[8]), j.parseProgress(row[9]), row[10], row[11], row[12] == "1"})
	}
	return found
}

// entries returns the steps in order, their inputs, refusals and failures by the names of those rows, and the marker.
func (j *journal) entries(id string) (entries []stepEntry, values map[string]string, marker stepEntry) {
	values = map[string]string{}
	for _, row := range j.query("SELECT step, code, reply FROM @saga_barrier WHERE saga_id = ?"+
		" AND (step LIKE ? OR step LIKE ? OR step LIKE ? OR step LIKE ?)",
		id, stepRows+"%", inputRows+"%", refusalRows+"%", failureRows+"%") {
		if row[0] == storeMarkerRow || row[0] == plainMarkerRow {
			marker = j.parseEntry(journalRow{step: row[0], code: row[1]})
		} else if strings.HasPrefix(row[0], stepRows) {
			entries = append(entries, j.parseEntry(journalRow{step: row[0], code: row[1], reply: row[2]}))
		} else {
			values[row[0]] = row[2]
		}
	}
	sort.Slice(entries, func(a, b int) bool { return entries[a].N < entries[b].N })
	return entries, values, marker
}

func (j *journal) parseEntry(row journalRow) stepEntry {
	entry := stepEntry{name: row.step[len(stepRows):], result: row.reply}
	j.fail(json.Unmarshal([]byte(row.code), &entry))
	return entry
}

// row returns nil if there is none.
func (j *journal) row(id, step string) *journalRow {
	if rows := j.query("SELECT state, code, reply FROM @saga_barrier WHERE saga_id = ? AND step = ?", id, step); len(rows) > 0 {
		return &journalRow{step, rows[0][0], rows[0][1], rows[0][2]}
	}
	return nil
}

// fence locks the instance. The row's version is 0 if there is no instance.
func (j *journal) fence(id string) (rowVersion int64, mustTurnBack bool) {
	j.lockSQLite(id)
	rows := j.query("SELECT row_version, CASE WHEN "+isCancelled+" THEN 1 ELSE 0 END FROM @saga_instances AS i WHERE id = ?"+
		j.forUpdate(), id)
	if len(rows) == 0 {
		return 0, false
	}
	return j.number(rows[0][0]), rows[0][1] == "1"
}

func (j *journal) isDue(id string, wait *sagaWait) bool {
	return wait != nil && wait.Timer != 0 &&
		len(j.query("SELECT 1 FROM @saga_instances WHERE id = ? AND next_timer_at <= "+j.now(), id)) > 0
}

// takeSignal returns the oldest signal that was sent in time, or nil, and marks it as taken.
func (j *journal) takeSignal(id string, names []string, hasTimer bool) *journalRow {
	if len(names) == 0 {
		return nil
	}
	condition, args := "code IN ("+repeated("?", len(names))+")", append([]any{id, signalRows + "%"}, anyOf(names)...)
	if hasTimer {
		condition, args = condition+" AND created_at <= (SELECT next_timer_at FROM @saga_instances WHERE id = ?)", append(args, id)
	}
	rows := j.query("SELECT step, code, reply FROM @saga_barrier WHERE saga_id = ? AND step LIKE ? AND state = 'open' AND "+
		condition+" ORDER BY created_at, step LIMIT 1", args...)
	if len(rows) == 0 {
		return nil
	}
	j.exec("UPDATE @saga_barrier SET state = 'done' WHERE saga_id = ? AND step = ?", id, rows[0][0])
	return &journalRow{rows[0][0], "done", rows[0][1], rows[0][2]}
}

func (j *journal) reply(id, commandID string) *sagaReply {
	if row := j.row(id, replyRows+commandID); row != nil {
		return &sagaReply{row.state == "done", row.code, row.reply}
	}
	return nil
}

// replyInOutbox finds a reply that still waits for the relay.
func (j *journal) replyInOutbox(eventType, commandID string) *sagaReply {
	for _, row := range j.query("SELECT headers, payload, payload_bytes FROM @outbox_events"+
		" WHERE seq > (SELECT max(seq) FROM @outbox_events) - "+recentEvents+
		" AND type = ? AND headers LIKE ? ORDER BY seq LIMIT 10", eventType, "%"+commandID+"%") {
		var headers map[string]string
		if json.Unmarshal([]byte(row[0]), &headers) != nil || headers["saga-command-id"] != commandID {
			continue
		}
		_, isReplay := headers["saga-replay"]
		if reply := parseReply(headers, []byte(row[1]+row[2])); reply != nil && !isReplay {
			return reply
		}
	}
	return nil
}

// children returns those that exist, in the order of the IDs. It reads only their state and progress.
func (j *journal) children(ids []string) (children []sagaInstance) {
	found := map[string]sagaInstance{}
	inParts(ids, func(list string, args []any) {
		for _, row := range j.query("SELECT id, state, failure_code, progress FROM @saga_instances WHERE id IN "+list, args...) {
			found[row[0]] = sagaInstance{id: row[0], state: SagaState(row[1]), failureCode: row[2], progress: j.parseProgress(row[3])}
		}
	})
	for _, id := range ids {
		if child, exists := found[id]; exists {
			children = append(children, child)
		}
	}
	return children
}

// results returns a JSON array. It reads no results before it knows that they fit.
func (j *journal) results(ids []string, room int64) (array string, fits bool) {
	found, length := map[string]string{}, j.pick("octet_length(reply)", "octet_length(reply)", "length(CAST(reply AS BLOB))")
	inParts(ids, func(list string, args []any) {
		source := " FROM @saga_barrier WHERE saga_id IN " + list + " AND step = '" + resultRow + "'"
		if room -= j.number(j.queryRow("SELECT coalesce(sum("+length+"), 0)"+source, args...)[0]); room >= 0 {
			for _, row := range j.query("SELECT saga_id, reply"+source, args...) {
				found[row[0]] = row[1]
			}
		}
	})
	results := make([]string, len(ids))
	for i, id := range ids {
		results[i] = orDefault(found[id], "null")
	}
	return "[" + strings.Join(results, ",") + "]", room >= 0
}

func inParts(ids []string, each func(list string, args []any)) {
	for len(ids) > 0 {
		part := ids
		if len(part) > idsPerQuery {
			part = part[:idsPerQuery]
		}
		each("("+repeated("?", len(part))+")", anyOf(part))
		ids = ids[len(part):]
	}
}

func anyOf[T any](values []T) []any {
	result := make([]any, len(values))
	for i, value := range values {
		result[i] = value
	}
	return result
}

// sagaWrite is one change of an instance.
type sagaWrite struct {
	state      SagaState
	reason     string
	stuck      *stuckMark
	timer      *due
	keepsTimer bool
	rows       []journalRow
	history    []historyLine
}

// write stores the instance, whose row version and history size already count this write.
func (j *journal) write(instance *sagaInstance, change sagaWrite) {
	times, finished := "", "NULL"
	args := []any{instance.version, string(instance.state), j.encodeProgress(instance.progress), instance.failureCode,
		instance.stuckReason, instance.rowVersion}
	if change.timer != nil {
		expression, value := j.time(change.timer)
		times, args = ", next_timer_at = "+expression, append(args, value)
	} else if !change.keepsTimer {
		times = ", next_timer_at = NULL"
	}
	if instance.state.isFinished() {
		finished = j.now()
	}
	texts := []string{"UPDATE @saga_instances SET version = ?, state = ?, progress = ?, failure_code = ?, stuck_reason = ?," +
		" row_version = ?, updated_at = " + j.now() + times + ", finished_at = " + finished + " WHERE id = ?"}
	values := [][]any{append(args, instance.id)}
	if len(change.rows) > 0 {
		const upsert = "ON CONFLICT (saga_id, step) DO UPDATE SET state = excluded.state, code = excluded.code, reply = excluded.reply"
		texts = append(texts, "INSERT INTO @"+barrierColumns+" VALUES "+repeated("(?, ?, ?, 0, ?, ?, "+j.now()+")", len(change.rows))+" "+
			j.pick(upsert, "ON DUPLICATE KEY UPDATE state = VALUES(state), code = VALUES(code), reply = VALUES(reply)", upsert))
		var args []any
		for _, row := range change.rows {
			args = append(args, instance.id, row.step, row.state, row.code, row.reply)
		}
		values = append(values, args)
	}
	if len(change.history) > 0 {
		text, args := j.historyInsert(instance, change.history)
		texts, values = append(texts, text), append(values, args)
	}
	j.execAll(texts, values)
}

// writeFenced is write for a saga that does not wait, on PostgreSQL. It returns false, and writes
// nothing, if fence would find another row version or a new request to turn back.
func (j *journal) writeFenced(instance *sagaInstance, change sagaWrite) bool {
	text := "WITH fenced AS (UPDATE @saga_instances AS i SET version = ?, state = ?, progress = ?, stuck_reason = ?," +
		" row_version = row_version + 1, updated_at = clock_timestamp(), next_timer_at = NULL WHERE id = ? AND row_version = ?"
	if !instance.progress.TurnedBack {
		text += " AND NOT " + isCancelled
	}
	text += " RETURNING id)"
	args := []any{instance.version, string(instance.state), j.encodeProgress(instance.progress), instance.stuckReason,
		instance.id, instance.rowVersion - 1}
	for i, row := range change.rows {
		text += fmt.Sprintf(", row%d AS (INSERT INTO @%s SELECT id, ?, ?, 0, ?, ?, clock_timestamp() FROM fenced"+
			" ON CONFLICT (saga_id, step) DO UPDATE SET state = excluded.state, code = excluded.code, reply = excluded.reply)",
			i, barrierColumns)
		args = append(args, row.step, row.state, row.code, row.reply)
	}
	for i, line := range change.history {
		text += fmt.Sprintf(", line%d AS (INSERT INTO @saga_history (instance_id, seq, what, step, note, actor, recorded_at)"+
			" SELECT id, ?, ?, ?, ?, '', statement_timestamp() FROM fenced)", i)
		args = append(args, instance.progress.HistorySize-len(change.history)+1+i, line.what, line.step, line.note)
	}
	return len(j.query(text+" SELECT 1 FROM fenced", args...)) > 0
}

func (j *journal) historyInsert(instance *sagaInstance, lines []historyLine) (statement string, args []any) {
	for i, line := range lines {
		args = append(args, instance.id, instance.progress.HistorySize-len(lines)+1+i, line.what, line.step, line.note)
	}
	return "INSERT INTO @saga_history (instance_id, seq, what, step, note, actor, recorded_at) VALUES " +
		repeated("(?, ?, ?, ?, ?, '', "+j.now()+")", len(lines)), args
}

// execAll runs statements that do not depend on each other. On PostgreSQL that takes one round trip.
func (j *journal) execAll(texts []string, values [][]any) {
	last := len(texts) - 1
	if j.dialect != Postgres || last == 0 {
		for i, text := range texts {
			j.exec(text, values[i]...)
		}
		return
	}
	var parts []string
	var args []any
	for i, text := range texts[:last] {
		parts, args = append(parts, fmt.Sprintf("part%d AS (%s)", i, text)), append(args, values[i]...)
	}
	j.exec("WITH "+strings.Join(parts, ", ")+" "+texts[last], append(args, values[last]...)...)
}

// announce leaves out a code or a result that is empty.
func (j *journal) announce(instance *sagaInstance, what, code, result string) {
	if !instance.progress.Announce {
		return
	}
	body, headers := `{"key":`+j.json(instance.key), map[string]string{"saga-id": instance.id}
	if result != "" {
		body += `,"result":` + result
	}
	if code != "" {
		headers["saga-code"] = code
	}
	j.emitJSON("saga."+instance.saga+"."+what, body+"}", headers)
}

// reportLateUndo runs without the fence, because its caller has lost that.
func (j *journal) reportLateUndo(id, step, errorType string) {
	j.fence(id)
	instance := j.instance(id)
	if instance == nil {
		return
	}
	instance.progress.HistorySize++
	j.exec("UPDATE @saga_instances SET stuck_reason = 'late_undo_failed', progress = ?, row_version = row_version + 1 WHERE id = ?",
		j.encodeProgress(instance.progress), id)
	text, args := j.historyInsert(instance, []historyLine{{"stuck", step,
		"late_undo_failed: The step ran after its undo, and a second undo has failed with " + errorType + "."}})
	j.exec(text, args...)
	j.announce(instance, "stuck", "late_undo_failed", "")
}
