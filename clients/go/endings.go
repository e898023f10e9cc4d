package postrider

import (
	"context"
	"errors"
)

// This file judges a handler whose transaction has ended while it ran. docs/internals/clients.md
// explains the rules.

// hasEndedOrFailed takes the error of CLOSE. It is true if the handler has ended the transaction, or has
// ignored an error.
func hasEndedOrFailed(err error) bool {
	return hasCode(err, lostGuardCodes) || hasCode(err, failedTransactionCodes)
}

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
	if !(hasReturned && hasCode(s.err, lostGuardCodes)) && !s.lacksGuard(guard) {
		return false
	}
	// A deadlock is common on MySQL, and what follows it is in a new transaction.
	return s.dialect != MySQL || !s.isInMysqlTransaction()
}

// isInMysqlTransaction has no space after SET, because ProxySQL would then answer itself. MariaDB before
// 11.1 has only the second name.
func (s *statements) isInMysqlTransaction() bool {
	return hasCode(s.errorOf("SET@@transaction_read_only = 0"), insideTransactionCodes) ||
		hasCode(s.errorOf("SET@@tx_read_only = 0"), insideTransactionCodes)
}

// lacksGuard needs no code from the driver: the guard is gone if it cannot be used while other statements work.
func (s *statements) lacksGuard(guard string) bool {
	// On PostgreSQL the guard stays, in case the code around the handler commits after all.
	err := s.errorOf(s.pick("MOVE 0 IN ", "RELEASE SAVEPOINT ", "RELEASE SAVEPOINT ") + guard)
	if err != nil && s.dialect == SQLite { // It also refuses RELEASE while the rows of a write are open.
		err = s.errorOf("ROLLBACK TO SAVEPOINT " + guard)
	}
	return err != nil && (hasCode(err, lostGuardCodes) || s.errorOf("SELECT 1") == nil)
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
