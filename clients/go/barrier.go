package postrider

import (
	"context"
	"errors"
	"strconv"
)

// StepKind says what a saga command asks for.
type StepKind int

// A Question asks what became of the action. The barrier answers it without a handler.
const (
	Action StepKind = iota
	Undo
	Question
)

// The sender's word counts, because one type can be the action of one step and the undo of another.
var sentKinds = map[string]StepKind{"action": Action, "undo": Undo}

// verdict is the reply to a command, and the state to store. An empty state leaves the row alone.
type verdict struct {
	answer, code, payload, state string
}

// SagaStep wraps the handler of a saga command, so that Answer runs it in a transaction.
// The handler of a Question can be nil.
//
//go:noinline
func (c *Client[Tx]) SagaStep(kind StepKind,
	handler func(ctx context.Context, tx Tx, command *Attempt) (any, error)) Handler {
	return func(ctx context.Context, command *Attempt) error {
		ctx = command.inStore(ctx)
		c, err := c.ofJob(ctx, command)
		if err != nil {
			return err
		}
		err = c.inWatchedTransaction(ctx, command, func(tx Tx, watch *outageWatch) error {
			return c.Answer(ctx, tx, &command.Event, kind, func() (payload any, err error) {
				watch.hasCalledHandler = true
				err = c.deferringCommits(tx, func(tx Tx) error {
					payload, err = handler(ctx, tx, command)
					return err
				})
				return payload, err
			})
		})
		if ended := (*endedStep)(nil); errors.As(err, &ended) {
			return c.storeUnfinishedStep(ctx, ended)
		}
		return err
	}
}

// Answer passes a saga command through the barrier, calls the handler if it must run, and writes
// the reply. The handler returns the reply's payload, or the error of Refuse. If Answer returns an
// error, roll back. The rules are in docs/reference/sql-contracts.md.
func (c *Client[Tx]) Answer(ctx context.Context, tx Tx, command *Event, kind StepKind, handler func() (any, error)) error {
	headers := command.Headers
	if _, isReplay := headers["saga-replay"]; isReplay {
		return nil
	}
	sql := c.statements(ctx, tx)
	for _, name := range []string{"saga-id", "saga-step", "saga-command-id", "saga-reply-type"} {
		sql.fail(checkNames("the header "+name, headers[name]))
	}
	round, err := strconv.ParseInt(headers["saga-round"], 10, 64)
	if err != nil || round < 0 {
		sql.fail(invalid("the header saga-round must be a number; pass the command's headers on unchanged"))
	}
	if sent, isKnown := sentKinds[headers["saga-kind"]]; isKnown && kind != Question {
		kind = sent
	}
	step := headers["saga-step"]
	if store := headers["saga-store"]; store != "" && store != stepOwner(sql, headers, kind) {
		step += "@" + store
	}
	result, isDecided := decide(kind, round, sql.lockBarrier(headers["saga-id"], step))
	if !isDecided {
		result = runStep(sql, headers["saga-id"], step, kind, handler)
	}
	if result.state != "" {
		sql.exec("UPDATE @saga_barrier SET state = ?, round_no = ?, code = ?, reply = ? WHERE saga_id = ? AND step = ?",
			result.state, round, result.code, result.payload, headers["saga-id"], step)
	}
	replyHeaders := c.traced(ctx, command, map[string]string{
		"saga-id": headers["saga-id"], "saga-command-id": headers["saga-command-id"], "saga-answer": result.answer})
	if result.code != "" {
		replyHeaders["saga-code"] = result.code
	}
	reply := Event{newID(), headers["saga-reply-type"], Aggregate{}, jsonType, replyHeaders, []byte(result.payload)}
	sql.emit(&reply, nil, nil, nil)
	return sql.err
}

// decide returns false if the barrier's row does not settle the command, so the handler must run.
func decide(kind StepKind, round int64, row [4]string) (verdict, bool) {
	state, code, payload := row[0], row[2], row[3]
	storedRound, _ := strconv.ParseInt(row[1], 10, 64)
	switch {
	case kind == Undo:
		return verdict{"ok", "", "{}", "undone"}, state != "done"
	case state == "undone":
		return verdict{"refused", "undone", "{}", ""}, true
	case state == "done":
		return verdict{"ok", code, payload, ""}, true
	case state == "refused" && round <= storedRound:
		return verdict{"refused", code, payload, ""}, true
	}
	return verdict{"refused", "never_ran", "{}", "refused"}, kind == Question
}

func runStep(sql *statements, sagaID, step string, kind StepKind, handler func() (any, error)) verdict {
	sql.exec("SAVEPOINT postrider_barrier")
	if sql.dialect != Postgres { // The mark stays only if the handler commits.
		sql.exec("UPDATE @saga_barrier SET code = ? WHERE saga_id = ? AND step = ?", unfinishedCode, sagaID, step)
	}
	if sql.guard("postrider_step"); sql.err != nil {
		return verdict{}
	}
	afterSuccess, afterRefusal := "done", "refused"
	if kind == Undo {
		afterSuccess, afterRefusal = "undone", "" // An operator's retry runs a refused undo again.
	}
	var result verdict
	var refused refusal
	payload, err := handler()
	isRefused := errors.As(err, &refused)
	if isRefused {
		sql.exec("ROLLBACK TO SAVEPOINT postrider_barrier")
	} else {
		sql.fail(err)
		sql.unguard("postrider_step")
	}
	if sql.err != nil && sql.mayHaveWrittenLater("postrider_step", err == nil || isRefused) {
		sql.err = &endedStep{sql.err, sagaID, step}
	} else if isRefused {
		result = verdict{"refused", "", "{}", afterRefusal}
		if refused != "" {
			result.code = cleanCode(string(refused))
		}
	} else {
		encoded, err := encodeValue("reply", payload)
		sql.fail(err)
		result = verdict{"ok", "", string(encoded), afterSuccess}
	}
	sql.exec("RELEASE SAVEPOINT postrider_barrier")
	return result
}

// stepOwner returns the store that uses the row under the step's plain name, as older participants do.
func stepOwner(sql *statements, headers map[string]string, kind StepKind) string {
	sagaID, step, owner := headers["saga-id"], headers["saga-step"], headers["saga-store"]
	if claim := sql.lockBarrier(sagaID, step+"@"); claim[0] != "open" {
		return claim[2]
	}
	rows := sql.query("SELECT step FROM @saga_barrier WHERE saga_id = ? AND step IN (?, ?) AND state <> 'open'",
		sagaID, step, step+"@"+owner)
	if len(rows) > 1 || len(rows) == 1 && rows[0][0] != step {
		owner = ""
	} else if len(rows) == 1 && kind == Action {
		replies := sql.query("SELECT 1 FROM (SELECT type, headers FROM @outbox_events ORDER BY seq DESC LIMIT 10000) AS e"+
			" WHERE type = ? AND headers LIKE ? LIMIT 1", headers["saga-reply-type"], "%"+headers["saga-command-id"]+"%")
		if len(replies) == 0 {
			owner = ""
		}
	}
	sql.exec("UPDATE @saga_barrier SET state = 'done', code = ? WHERE saga_id = ? AND step = ?", owner, sagaID, step+"@")
	return owner
}
