package postrider

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
)

// Dialect is a kind of database.
type Dialect int

// MySQL also covers MariaDB.
const (
	Postgres Dialect = iota
	MySQL
	SQLite
)

// Driver connects a Client to a database library whose transactions have the type Tx.
// SQL, postriderpgx.New and postridergorm.New return one.
type Driver[Tx any] struct {
	Dialect Dialect
	// Query runs a statement, and returns each value of its rows as a string. NULL is "".
	// Placeholders are $1 on PostgreSQL and ? otherwise.
	Query func(ctx context.Context, tx Tx, statement string, args ...any) ([][]string, error)
	// InTransaction calls body in a new transaction, and commits if it returns nil.
	InTransaction func(ctx context.Context, body func(Tx) error) error

	// Exec is optional. It runs a statement without rows, and returns the number of rows that it
	// has changed. Without it, goroutines must not share a transaction on MySQL.
	Exec func(ctx context.Context, tx Tx, statement string, args ...any) (int64, error)
	// PoolSize is optional. It returns the maximum number of connections, or 0 if there is none.
	PoolSize func() int
	// DeferCommits is optional. It calls handler with a transaction whose commit does nothing.
	DeferCommits func(tx Tx, handler func(Tx) error) error

	knowsServer bool // Query and Exec have their own mysqlServer, which all clients of the driver share.
}

// SQL returns the driver for database/sql. The client uses db only where it needs a transaction of
// its own, as in Client.Inbox.
func SQL(db *sql.DB, dialect Dialect) Driver[*sql.Tx] {
	return SQLLibrary(db, dialect, func(tx *sql.Tx) SQLTx { return tx },
		func(_ context.Context, tx *sql.Tx) *sql.Tx { return tx })
}

// SQLTx is the part of *sql.Tx that the client uses.
type SQLTx interface {
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
}

// SQLLibrary returns the driver for a library that wraps database/sql. The function unwrap returns
// the transaction inside of the library's value, or nil if none is open, and wrap does the reverse.
func SQLLibrary[Tx any](db *sql.DB, dialect Dialect, unwrap func(Tx) SQLTx,
	wrap func(context.Context, *sql.Tx) Tx) Driver[Tx] {
	server := &mysqlServer{}
	asSent := func(ctx context.Context, tx SQLTx, statement string) string {
		return server.asSent(dialect, statement, func(text string) ([][]string, error) { return querySQL(ctx, tx, text) })
	}
	return Driver[Tx]{
		Dialect:     dialect,
		knowsServer: true,
		Query: func(ctx context.Context, tx Tx, statement string, args ...any) ([][]string, error) {
			plain := unwrap(tx)
			return querySQL(ctx, plain, asSent(ctx, plain, statement), args...)
		},
		Exec: func(ctx context.Context, tx Tx, statement string, args ...any) (int64, error) {
			plain := unwrap(tx)
			return execSQL(ctx, plain, asSent(ctx, plain, statement), args...)
		},
		InTransaction: func(ctx context.Context, body func(Tx) error) error {
			wrapped := func(tx *sql.Tx) error { return body(wrap(ctx, tx)) }
			if dialect == MySQL && ctx.Value(withoutUserCode{}) == nil {
				return withoutAutocommit(ctx, db, wrapped)
			}
			return transact(ctx, db.BeginTx, wrapped)
		},
		PoolSize: func() int { return db.Stats().MaxOpenConnections },
	}
}

func isAbsent(tx SQLTx) bool {
	plain, isPlain := tx.(*sql.Tx)
	return tx == nil || isPlain && plain == nil
}

func transact(ctx context.Context, begin func(context.Context, *sql.TxOptions) (*sql.Tx, error),
	body func(*sql.Tx) error) error {
	tx, err := begin(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback() // This does nothing after a commit.
	if err := body(tx); err != nil {
		return err
	}
	return tx.Commit()
}

// withoutUserCode marks the context of a transaction that has only the client's own statements.
type withoutUserCode struct{}

// withoutAutocommit keeps a handler that ignores a deadlock from committing each later statement.
func withoutAutocommit(ctx context.Context, db *sql.DB, body func(*sql.Tx) error) error {
	conn, err := db.Conn(ctx)
	if err != nil {
		return err
	}
	defer conn.Close()
	defer func() {
		// After a cancellation the rollback may still be on its way, and this statement would commit.
		err := ctx.Err()
		if err == nil {
			_, err = conn.ExecContext(ctx, "SET autocommit = @postrider_autocommit")
		}
		if err != nil {
			_ = conn.Raw(func(any) error { return driver.ErrBadConn }) // This discards the connection.
		}
	}()
	if _, err := conn.ExecContext(ctx, "SET @postrider_autocommit = @@autocommit, autocommit = 0"); err != nil {
		return err
	}
	return transact(ctx, conn.BeginTx, body)
}

func execSQL(ctx context.Context, tx SQLTx, statement string, args ...any) (int64, error) {
	if isAbsent(tx) {
		return 0, ErrNoTransaction
	}
	result, err := tx.ExecContext(ctx, statement, args...)
	if errors.Is(err, sql.ErrTxDone) {
		return 0, ErrNoTransaction
	} else if err != nil {
		return 0, err
	}
	return result.RowsAffected()
}

func querySQL(ctx context.Context, tx SQLTx, statement string, args ...any) ([][]string, error) {
	if isAbsent(tx) {
		return nil, ErrNoTransaction
	}
	rows, err := tx.QueryContext(ctx, statement, args...)
	if errors.Is(err, sql.ErrTxDone) {
		return nil, ErrNoTransaction
	} else if err != nil {
		return nil, err
	}
	defer rows.Close()
	var result [][]string
	for rows.Next() {
		columns, _ := rows.Columns() // Scan reports the same error.
		values, targets := make([]sql.NullString, len(columns)), make([]any, len(columns))
		for i := range values {
			targets[i] = &values[i]
		}
		if err := rows.Scan(targets...); err != nil {
			return nil, err
		}
		row := make([]string, len(values))
		for i, value := range values {
			row[i] = value.String
		}
		result = append(result, row)
	}
	return result, rows.Err()
}
