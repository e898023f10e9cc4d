package postrider

import "context"

// unfinishedHash marks a receipt while its handler runs. MySQL and SQLite cannot refuse a handler's
// commit, and a receipt must never stand for work that was not done.
var unfinishedHash = make([]byte, 32)

// Inbox wraps a handler in a transaction with a receipt, so that its changes happen once per job
// or message. Its checkpoints are saved when that transaction has committed. The handler leaves the
// commit to Inbox: with pgx its own Commit is deferred, and with database/sql the attempt fails.
//
//go:noinline
func (c *Client[Tx]) Inbox(handler func(ctx context.Context, tx Tx, attempt *Attempt) error) Handler {
	return func(ctx context.Context, attempt *Attempt) error {
		receipt, mayLookFinished := attempt.receipt(), false
		err := c.inWatchedTransaction(ctx, attempt, func(tx Tx, watch *outageWatch) error {
			sql := c.statements(ctx, tx)
			if !sql.claim(receipt) {
				if sql.err == nil && attempt.JobID != "" { // The earlier attempt has lost its result.
					attempt.result.CompareAndSwap(nil, &jobResult{code: "result_not_json"})
				}
				return sql.err
			}
			isMarked := sql.dialect != Postgres && sql.markReceipt(receipt)
			if sql.guard("postrider_inbox"); sql.err != nil {
				return sql.err
			}
			watch.hasCalledHandler = true
			sql.fail(c.deferringCommits(tx, func(tx Tx) error { return handler(ctx, tx, attempt) }))
			if sql.unguard("postrider_inbox"); isMarked {
				sql.storeHash(receipt, receipt.contentHash)
			}
			mayLookFinished = sql.err != nil && sql.dialect != Postgres && !isMarked
			return sql.err
		})
		// If the handler has committed a receipt without the mark, a retry would skip the rest of its work.
		if mayLookFinished && c.hasReceipt(ctx, receipt) {
			return partlyCommitted("delete its row in inbox_receipts")
		}
		return err
	}
}

func (c *Client[Tx]) hasReceipt(ctx context.Context, r receipt) (isStored bool) {
	_ = c.InTransaction(ctx, func(tx Tx) error { // The handler's own error says more.
		isStored = len(c.statements(ctx, tx).query(
			"SELECT 1 FROM @inbox_receipts WHERE consumer = ? AND source = ? AND message_id = ?",
			r.consumer, r.source, r.messageID)) > 0
		return nil
	})
	return isStored
}

// markReceipt returns false if the role lacks the privilege UPDATE.
func (s *statements) markReceipt(r receipt) bool {
	if s.storeHash(r, unfinishedHash); isDenied(s.err) {
		s.err = nil
		return false
	}
	return true
}

func (s *statements) storeHash(r receipt, hash []byte) {
	s.exec("UPDATE @inbox_receipts SET content_hash = ? WHERE consumer = ? AND source = ? AND message_id = ?",
		hash, r.consumer, r.source, r.messageID)
}

func partlyCommitted(repair string) error {
	return Fail("partly_committed",
		"An earlier attempt committed in the middle of its handler. Check its work, "+repair+", and retry.")
}
