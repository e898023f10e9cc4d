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

// verdict is the reply to a command, and the state to store. An empty state leaves the row alone.
type verdict struct {
	answer, code, payload, state string
}

// SagaStep wraps the handler of a saga command, so that Answer runs it in a transaction.
// The handler of a Question can be nil.
func (c *Client[Tx]) SagaStep(kind StepKind, handler func(ctx context.Context, tx Tx, command *Attempt) (any, error)) Handler {
	return func(ctx context.Context, command *Attempt) error {
		return c.driver.InTransaction(ctx, func(tx Tx) error {
			return c.Answer(ctx, tx, &command.Event, kind, func() (any, error) { return handler(ctx, tx, command) })
		})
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
	for _, name := range []string{"saga-id", "saga-step", "saga-command-id", "saga-reply-type"} {
		if err := checkNames("the header "+name, headers[name]); err != nil {
			return err
		}
	}
	round, err := strconv.ParseInt(headers["saga-round"], 10, 64)
	if err != nil || round < 0 {
		return invalid("the header saga-round must be a number; pass the command's headers on unchanged")
	}
	sql := c.statements(ctx, tx)
	row, err := sql.lockBarrier(headers["saga-id"], headers["saga-step"])
	if err != nil {
		return err
	}
	result, isDecided := decide(kind, round, row)
	if !isDecided {
		if result, err = runStep(sql, kind, handler); err != nil {
			return err
		}
	}
	if result.state != "" {
		if err := sql.exec("UPDATE @saga_barrier SET state = ?, round_no = ?, code = ?, reply = ?"+
			" WHERE saga_id = ? AND step = ?",
			result.state, round, result.code, result.payload, headers["saga-id"], headers["saga-step"]); err != nil {
			return err
		}
	}
	replyHeaders := c.traced(ctx, command, map[string]string{
		"saga-id": headers["saga-id"], "saga-command-id": headers["saga-command-id"], "saga-answer": result.answer})
	if result.code != "" {
		replyHeaders["saga-code"] = result.code
	}
	reply := Event{newID(), headers["saga-reply-type"], Aggregate{}, jsonType, replyHeaders, []byte(result.payload)}
	return sql.insertEvent(&reply, nil, nil)
}

// decide returns false if the barrier's row does not settle the command, so the handler must run.
func decide(kind StepKind, round int64, row []string) (verdict, bool) {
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

func runStep(sql statements, kind StepKind, handler func() (any, error)) (verdict, error) {
	if err := sql.exec("SAVEPOINT postrider_barrier"); err != nil {
		return verdict{}, err
	}
	var result verdict
	var refused refusal
	payload, err := handler()
	if errors.As(err, &refused) {
		result = verdict{"refused", string(refused), "{}", "refused"}
		if kind == Undo {
			result.state = "" // An operator's retry runs a refused undo again.
		}
		err = sql.exec("ROLLBACK TO SAVEPOINT postrider_barrier")
	} else if err == nil {
		var encoded []byte
		encoded, err = encodeJSON(payload)
		result = verdict{"ok", "", string(encoded), "done"}
		if kind == Undo {
			result.state = "undone"
		}
	}
	if err != nil {
		return verdict{}, err
	}
	return result, sql.exec("RELEASE SAVEPOINT postrider_barrier")
}
