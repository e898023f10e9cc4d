package postridergorm

import (
	"context"
	"database/sql"
	"sync"
	"sync/atomic"
)

// deferredTx is the connection of the *gorm.DB that a handler gets. Its Commit waits for that of the
// receipt.
type deferredTx struct {
	*sql.Tx
	pool *sql.DB
	// isCommitted is true from a Commit until the next statement.
	isCommitted, hasLostWork atomic.Bool

	mutex    sync.Mutex
	lastRows *sql.Rows
}

// closeRows closes a result that the handler has left open. MySQL's driver would report the next
// statement as a lost connection, and an outage is retried without end.
func (d *deferredTx) closeRows() error {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	if d.lastRows == nil {
		return nil
	}
	return d.lastRows.Close()
}

func (d *deferredTx) Commit() error {
	d.isCommitted.Store(true)
	return nil
}

// Rollback does nothing right after Commit, as `defer tx.Rollback()` expects.
func (d *deferredTx) Rollback() error {
	if !d.isCommitted.Load() {
		d.hasLostWork.Store(true)
	}
	return nil
}

// GetDBConn implements gorm.GetDBConnector.
func (d *deferredTx) GetDBConn() (*sql.DB, error) { return d.pool, nil }

func (d *deferredTx) used() *sql.Tx {
	d.isCommitted.Store(false)
	return d.Tx
}

func (d *deferredTx) ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error) {
	return d.used().ExecContext(ctx, query, args...)
}

func (d *deferredTx) QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error) {
	rows, err := d.used().QueryContext(ctx, query, args...)
	if err == nil {
		d.mutex.Lock()
		defer d.mutex.Unlock()
		d.lastRows = rows
	}
	return rows, err
}

func (d *deferredTx) QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row {
	return d.used().QueryRowContext(ctx, query, args...)
}

func (d *deferredTx) StmtContext(ctx context.Context, statement *sql.Stmt) *sql.Stmt {
	return d.used().StmtContext(ctx, statement)
}
