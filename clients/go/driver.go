package postrider

import (
	"context"
	"database/sql"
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
// SQL and postriderpgx.New return one.
type Driver[Tx any] struct {
	Dialect Dialect
	// Query runs a statement, and returns each value of its rows as a string. NULL is "".
	// Placeholders are $1 on PostgreSQL and ? otherwise.
	Query func(ctx context.Context, tx Tx, statement string, args ...any) ([][]string, error)
	// InTransaction calls body in a new transaction, and commits if it returns nil.
	InTransaction func(ctx context.Context, body func(Tx) error) error
}

// SQL returns the driver for database/sql. Only Client.Inbox and Client.SagaStep use db.
func SQL(db *sql.DB, dialect Dialect) Driver[*sql.Tx] {
	inTransaction := func(ctx context.Context, body func(*sql.Tx) error) error {
		tx, err := db.BeginTx(ctx, nil)
		if err != nil {
			return err
		}
		defer tx.Rollback() // This does nothing after a commit.
		if err := body(tx); err != nil {
			return err
		}
		return tx.Commit()
	}
	return Driver[*sql.Tx]{dialect, querySQL, inTransaction}
}

func querySQL(ctx context.Context, tx *sql.Tx, statement string, args ...any) ([][]string, error) {
	if tx == nil {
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
