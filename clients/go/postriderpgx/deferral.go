package postriderpgx

import (
	"context"
	"fmt"
	"reflect"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"postrider"
)

// deferredTx is the transaction that a handler gets. Its Commit waits for that of the receipt.
type deferredTx struct {
	pgx.Tx
	// isCommitted is true from a Commit until the next statement.
	isCommitted, hasLostWork bool
	// conn is nil for a transaction that is not pgx's own, such as a test double.
	conn *pgconn.PgConn
	// wentOn is true once a statement has been sent after the end of the transaction.
	wentOn bool
}

// lateError is the error of a handler that has sent statements after the end of its transaction.
type lateError struct{ error }

func (e lateError) Unwrap() error { return e.error }

func (e lateError) Is(target error) bool { return target == postrider.ErrNoTransaction }

func connectionOf(tx pgx.Tx) *pgconn.PgConn {
	_, isMerged := tx.(*mergedTx)
	kind := reflect.TypeOf(tx)
	if isMerged || kind != nil && kind.Kind() == reflect.Pointer &&
		strings.HasPrefix(kind.Elem().PkgPath(), "github.com/jackc/pgx/") {
		return tx.Conn().PgConn()
	}
	return nil
}

func deferCommits(tx pgx.Tx, handler func(pgx.Tx) error) error {
	deferred := &deferredTx{Tx: tx, conn: connectionOf(tx)}
	if err := handler(deferred); err != nil && deferred.wentOn {
		return lateError{err}
	} else if err != nil || !deferred.hasLostWork {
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
	d.wentOn = d.wentOn || d.conn != nil && d.conn.TxStatus() == 'I'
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
