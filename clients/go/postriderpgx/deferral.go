package postriderpgx

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"postrider"
)

// deferredTx is the transaction that a handler gets. Its Commit waits for that of the receipt.
type deferredTx struct {
	pgx.Tx
	// isCommitted is true from a Commit until the next statement.
	isCommitted, hasLostWork bool
}

func deferCommits(tx pgx.Tx, handler func(pgx.Tx) error) error {
	deferred := &deferredTx{Tx: tx}
	if err := handler(deferred); err != nil || !deferred.hasLostWork {
		return err
	}
	return fmt.Errorf("%w; the handler has called Rollback and returned nil", postrider.ErrTransactionEnded)
}

func (d *deferredTx) Commit(context.Context) error {
	d.isCommitted = true
	return nil
}

// Rollback does nothing right after Commit, as `defer tx.Rollback(ctx)` expects.
func (d *deferredTx) Rollback(context.Context) error {
	if d.isCommitted {
		return pgx.ErrTxClosed
	}
	d.hasLostWork = true
	return nil
}

func (d *deferredTx) used() pgx.Tx {
	d.isCommitted = false
	return d.Tx
}

func (d *deferredTx) Begin(ctx context.Context) (pgx.Tx, error) {
	return d.used().Begin(ctx)
}

func (d *deferredTx) Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error) {
	return d.used().Exec(ctx, sql, args...)
}

func (d *deferredTx) Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error) {
	return d.used().Query(ctx, sql, args...)
}

func (d *deferredTx) QueryRow(ctx context.Context, sql string, args ...any) pgx.Row {
	return d.used().QueryRow(ctx, sql, args...)
}

func (d *deferredTx) SendBatch(ctx context.Context, batch *pgx.Batch) pgx.BatchResults {
	return d.used().SendBatch(ctx, batch)
}

func (d *deferredTx) CopyFrom(ctx context.Context, table pgx.Identifier, columns []string,
	rows pgx.CopyFromSource) (int64, error) {
	return d.used().CopyFrom(ctx, table, columns, rows)
}
