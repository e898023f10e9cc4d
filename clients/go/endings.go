package postrider

import (
	"context"
	"errors"
	"regexp"
)

// This file judges a handler whose transaction has ended while it ran. docs/internals/clients.md
// explains the rules.

var (
	lostGuardPattern     = regexp.MustCompile(`\b(SQLSTATE (34000|3B001|25P01)|Error 1305|no such savepoint)\b`)
	inTransactionPattern = regexp.MustCompile(`\bError 1568\b`)
)

// errorOf runs a statement whether or not an earlier one has failed.
func (s *statements) errorOf(statement string) error {
	fresh := *s
	fresh.err = nil
	fresh.exec(statement)
	return fresh.err
}

// mayHaveWrittenLater tells whether a handler has ended the transaction, and its later statements may
// have been committed. The attempt has failed with s.err, which is the client's own if hasReturned.
func (s *statements) mayHaveWrittenLater(guard string, hasReturned bool) bool {
	if !hasReturned && !errors.Is(s.err, ErrNoTransaction) { // To roll back and fail is common.
		return false
	}
	// On PostgreSQL the guard stays, in case the code around the handler commits after all.
	probe := s.pick("MOVE 0 IN ", "RELEASE SAVEPOINT ", "RELEASE SAVEPOINT ") + guard
	if !(hasReturned && errorMatches(lostGuardPattern, s.err)) && !errorMatches(lostGuardPattern, s.errorOf(probe)) {
		return false
	}
	// A deadlock is common on MySQL, and what follows it is in a new transaction.
	return s.dialect != MySQL || !errorMatches(inTransactionPattern, s.errorOf("SET TRANSACTION READ WRITE"))
}

// storeUnfinished commits a receipt that makes every later attempt fail as partly_committed. It
// returns the error with which this attempt ends.
func (c *Client[Tx]) storeUnfinished(ctx context.Context, attempt *Attempt, failure error) error {
	// After its last attempt, a message becomes a dead letter now.
	if _, isInTest := c.beginner(ctx); isInTest || attempt.JobID == "" && attempt.IsLast {
		return failure
	}
	r := attempt.receipt()
	if c.InTransaction(ctx, func(tx Tx) error {
		sql := c.statements(ctx, tx)
		sql.insertIfAbsent("inbox_receipts (consumer, source, message_id, content_hash) VALUES (?, ?, ?, ?)",
			r.consumer, r.source, r.messageID, unfinishedHash)
		return sql.err
	}) != nil {
		return partlyCommitted("delete any row that it has in inbox_receipts")
	}
	return failure
}

// storeUnfinishedStep is storeUnfinished for the row of a saga's command in the barrier.
func (c *Client[Tx]) storeUnfinishedStep(ctx context.Context, step *endedStep) error {
	if _, isInTest := c.beginner(ctx); isInTest {
		return step.error
	}
	if c.InTransaction(ctx, func(tx Tx) error {
		sql := c.statements(ctx, tx)
		sql.lockBarrier(step.sagaID, step.name)
		sql.exec("UPDATE @saga_barrier SET code = ? WHERE saga_id = ? AND step = ?", unfinishedCode, step.sagaID, step.name)
		return sql.err
	}) != nil {
		return partlyCommitted("set code = '' in its row of saga_barrier")
	}
	return step.error
}

// endedStep is the failure of a command whose handler may have written after the end of its transaction.
type endedStep struct {
	error
	sagaID, name string
}

func (e *endedStep) Unwrap() error { return e.error }

// blamedError is the failure of the member of a group whose handler has ended their transaction.
type blamedError struct {
	error
	attempt *Attempt
}

func (e *blamedError) Unwrap() error { return e.error }
