package postriderpgx

import (
	"context"
	"reflect"

	"github.com/jackc/pgx/v5"

	"postrider/internal/merging"
)

type ownPool interface {
	Query(ctx context.Context, statement string, args ...any) (pgx.Rows, error)
	BeginTx(ctx context.Context, options pgx.TxOptions) (pgx.Tx, error)
}

// mergingPool begins its transaction with the statements of the inbox or of a saga.
type mergingPool struct {
	pool    Beginner
	request *merging.Request
}

// canMerge is true only for pgx's own pool, which replaces a connection after a failed BEGIN. A type
// that embeds it may do more in its Begin.
func canMerge(pool Beginner) bool {
	kind := reflect.TypeOf(pool)
	return kind != nil && kind.Kind() == reflect.Pointer && kind.Elem().Name() == "Pool" &&
		kind.Elem().PkgPath() == "github.com/jackc/pgx/v5/pgxpool"
}

func (m mergingPool) run(ctx context.Context, body func(pgx.Tx) error) error {
	if !m.request.IsSingle {
		return pgx.BeginFunc(ctx, m, body)
	}
	m.request.Query = func(ctx context.Context, statement string, args ...any) ([][]string, error) {
		return textsOf(m.pool.(ownPool).Query(ctx, statement, args...))
	}
	return body(nil)
}

// Begin falls back on a plain BEGIN, after which the body finds out what is wrong. Usually the
// receipt exists, or the saga is cancelled.
func (m mergingPool) Begin(ctx context.Context) (pgx.Tx, error) {
	options := pgx.TxOptions{BeginQuery: m.request.Begin}
	commitQuery := reflect.ValueOf(&options).Elem().FieldByName("CommitQuery") // Older versions lack it.
	if commitQuery.IsValid() {
		commitQuery.SetString(m.request.Commit)
	}
	tx, err := m.pool.(ownPool).BeginTx(ctx, options)
	if err != nil {
		return m.pool.Begin(ctx)
	}
	m.request.HasBegun, m.request.Commits = true, commitQuery.IsValid()
	m.request.IsOpen = func() bool { return tx.Conn().PgConn().TxStatus() == 'T' }
	merged := &mergedTx{Tx: tx}
	m.request.Send = merged.send
	return merged, nil
}

// mergedTx can commit in a batch.
type mergedTx struct {
	pgx.Tx
	isCommitted bool
}

func (m *mergedTx) send(ctx context.Context, statements []merging.Statement, areLast bool) (succeeded int, err error) {
	batch := &pgx.Batch{}
	for _, each := range statements {
		batch.Queue(each.Text, each.Args...)
	}
	commits := areLast && m.Conn().Config().Tracer == nil // A tracer would report the error that Commit provokes.
	if commits {
		batch.Queue("COMMIT")
	}
	results := m.SendBatch(ctx, batch)
	for ; succeeded < batch.Len(); succeeded++ {
		if _, err := results.Exec(); err != nil {
			_ = results.Close() // It returns the same error.
			if succeeded == 0 {
				// If one statement of a batch cannot be prepared, pgx 5.5 forgets that the earlier ones
				// were, and fails with 42P05 on this connection from then on.
				_ = m.Conn().Close(ctx)
			}
			return succeeded, err
		}
	}
	err = results.Close()
	m.isCommitted = commits && err == nil
	return succeeded, err
}

// Commit has to close pgx's transaction and release its connection even after a batch has committed.
// With a context that has ended, pgx does that without a round trip.
func (m *mergedTx) Commit(ctx context.Context) error {
	if !m.isCommitted {
		return m.Tx.Commit(ctx)
	}
	ended, cancel := context.WithCancel(ctx)
	cancel()
	_ = m.Tx.Commit(ended)
	return nil
}
