package postrider

import (
	"context"
	"fmt"
	"strings"

	"postrider/internal/merging"
)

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
		ctx = attempt.inStore(ctx)
		c, err := c.ofJob(ctx, attempt)
		if err != nil {
			return err
		}
		own := inboxMember[Tx]{ctx, attempt, func(tx Tx) error { return handler(ctx, tx, attempt) }}
		if c.mayShare(attempt) {
			err = c.share(own)
		} else {
			err = c.once(own)
		}
		if err == nil && attempt.run != nil && attempt.run.Receipt != nil {
			attempt.result.Store(&jobResult{code: "receipt_written"})
		}
		return err
	}
}

// once runs the handlers in one transaction, which belongs to the attempt of the first.
func (c *Client[Tx]) once(members ...inboxMember[Tx]) error {
	ctx, attempt := members[0].ctx, members[0].attempt
	receipts := make([]receipt, len(members))
	for at, each := range members {
		receipts[at] = each.attempt.receipt()
	}
	own, mayLookFinished, hasSucceeded := receipts[0], false, false
	var culprit *inboxMember[Tx] // Its handler may have written after the end of the transaction.
	request := &merging.Request{}
	beginning := c.withMerging(ctx, request, attempt, receipts)
	err := c.inWatchedTransaction(beginning, attempt, func(tx Tx, watch *outageWatch) error {
		sql, isMarked, storedHash := c.statements(ctx, tx), c.marksReceipts.Load(), own.contentHash
		if isMarked {
			storedHash = unfinishedHash
		}
		if !request.HasBegun {
			if len(members) > 1 {
				sql.claimAll(receipts)
			} else if !sql.claimWith(own, storedHash) {
				if sql.err == nil && attempt.JobID != "" { // The earlier attempt has lost its result.
					attempt.result.CompareAndSwap(nil, &jobResult{code: "result_not_json"})
				}
				return sql.err
			}
			isMarked = isMarked || sql.dialect != Postgres && sql.markReceipt(own)
			if sql.guard("postrider_inbox"); sql.err != nil {
				return sql.err
			}
		}
		watch.hasCalledHandler = true
		for at := 0; at < len(members) && sql.err == nil; at++ {
			sql.fail(c.deferringCommits(tx, members[at].handler))
			hasReturned := sql.err == nil
			if len(members) == 1 && !request.Commits {
				sql.unguard("postrider_inbox")
			} else if len(members) > 1 && !(request.HasBegun && request.IsOpen()) {
				// If a handler has ended the transaction, the next one's statements would commit one by one.
				sql.exec("MOVE 0 IN postrider_inbox")
			}
			if sql.err != nil && sql.mayHaveWrittenLater("postrider_inbox", hasReturned) {
				culprit = &members[at]
			}
		}
		if len(members) > 1 && !request.Commits {
			sql.unguard("postrider_inbox")
		}
		if isMarked && sql.err == nil {
			sql.storeHash(own, own.contentHash)
			c.marksReceipts.Store(sql.err == nil)
		}
		hasSucceeded = sql.err == nil
		mayLookFinished = sql.err != nil && sql.dialect != Postgres && !isMarked
		return sql.err
	})
	if err == nil {
		err = request.Err
	}
	// If the handler has committed a receipt without the mark, a retry would skip the rest of its work.
	if mayLookFinished && c.hasReceipt(ctx, own) {
		return partlyCommitted("delete its row in inbox_receipts")
	} else if hasSucceeded && request.Commits && hasEndedOrFailed(err) {
		if len(members) == 1 && hasCode(err, lostGuardCodes) {
			culprit = &members[0]
		}
		err = transactionEnded(err)
	}
	if culprit == nil {
		return err
	}
	err = c.storeUnfinished(ctx, culprit.attempt, err)
	if len(members) > 1 {
		return &blamedError{err, culprit.attempt}
	}
	return err
}

// withMerging asks the driver to send the receipt and the guard with BEGIN, and the guard's end with
// COMMIT. That BEGIN returns no result, so it has to fail if the receipt exists. This costs the pool a
// connection, which is why an attempt that may follow a lost result does not ask.
func (c *Client[Tx]) withMerging(ctx context.Context, request *merging.Request, attempt *Attempt,
	receipts []receipt) context.Context {
	if c.driver.Dialect != Postgres || c.driver.DeferCommits == nil || attempt.Number != 1 {
		return ctx
	}
	var none Tx
	sql := c.statements(ctx, none)
	insert := sql.receiptsInsert(receipts...)
	if sql.err != nil {
		return ctx
	}
	request.Begin = "BEGIN; " + insert + "; " + commitGuard("postrider_inbox")
	request.Commit = "CLOSE postrider_inbox; COMMIT" // If CLOSE fails, the server skips COMMIT.
	return merging.With(ctx, request)
}

// receiptsInsert returns a statement for PostgreSQL without placeholders. Its values are hexadecimal,
// so they need no quoting.
func (s *statements) receiptsInsert(receipts ...receipt) string {
	const name = "convert_from(decode('%x', 'hex'), 'UTF8'), "
	rows := make([]string, len(receipts))
	for at, r := range receipts {
		s.fail(checkNames("the consumer", r.consumer, "the source", r.source, "the message ID", r.messageID))
		rows[at] = fmt.Sprintf("("+name+name+name+"decode('%x', 'hex'))", r.consumer, r.source, r.messageID, r.contentHash)
	}
	return "INSERT INTO " + s.tables + "inbox_receipts (consumer, source, message_id, content_hash) VALUES " +
		strings.Join(rows, ", ")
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
