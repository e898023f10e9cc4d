package postriderpgx

import (
	"context"
	"reflect"

	"github.com/jackc/pgx/v5"

	"postrider/internal/merging"
)

type optionsBeginner interface {
	BeginTx(ctx context.Context, options pgx.TxOptions) (pgx.Tx, error)
}

// mergingPool begins its transaction with the statements of the inbox.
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

// Begin falls back on a plain BEGIN, after which the inbox finds out what is wrong. Usually the
// receipt exists.
func (m mergingPool) Begin(ctx context.Context) (pgx.Tx, error) {
	options := pgx.TxOptions{BeginQuery: m.request.Begin}
	commitQuery := reflect.ValueOf(&options).Elem().FieldByName("CommitQuery") // Older versions lack it.
	if commitQuery.IsValid() {
		commitQuery.SetString(m.request.Commit)
	}
	tx, err := m.pool.(optionsBeginner).BeginTx(ctx, options)
	if err != nil {
		return m.pool.Begin(ctx)
	}
	m.request.HasBegun, m.request.Commits = true, commitQuery.IsValid()
	m.request.IsOpen = func() bool { return tx.Conn().PgConn().TxStatus() == 'T' }
	return tx, nil
}
