package postrider

import "context"

// unfinishedHash marks a receipt while its handler runs. MySQL and SQLite cannot refuse a handler's
// commit, and a receipt must never stand for work that was not done.
var unfinishedHash = make([]byte, 32)

// Inbox wraps a handler in a transaction with a receipt, so that its changes happen once per job
// or message. Its checkpoints are saved when that transaction has committed. The handler leaves the
// commit to Inbox: with pgx its own Commit is deferred, and with database/sql the attempt fails.
func (c *Client[Tx]) Inbox(handler func(ctx context.Context, tx Tx, attempt *Attempt) error) Handler {
	return func(ctx context.Context, attempt *Attempt) error {
		receipt := attempt.receipt()
		return c.inTransaction(ctx, attempt, func(tx Tx) error {
			sql := c.statements(ctx, tx)
			if !sql.claim(receipt) {
				return sql.err
			}
			isMarked := sql.dialect != Postgres && sql.markReceipt(receipt)
			if sql.guard("postrider_inbox"); sql.err != nil {
				return sql.err
			}
			if err := c.deferringCommits(tx, func(tx Tx) error { return handler(ctx, tx, attempt) }); err != nil {
				return err
			}
			if sql.unguard("postrider_inbox"); isMarked {
				sql.storeHash(receipt, receipt.contentHash)
			} else if sql.err != nil && sql.dialect != Postgres && ctx.Err() == nil {
				// A retry could not tell this receipt from a finished one.
				return partlyCommitted("delete its row in inbox_receipts")
			}
			return sql.err
		})
	}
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
