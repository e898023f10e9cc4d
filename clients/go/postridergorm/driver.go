// Package postridergorm connects a postrider.Client to GORM. It is a module of its own, so that the
// client does not depend on GORM.
package postridergorm

import (
	"context"
	"database/sql"
	"fmt"

	"gorm.io/gorm"

	"postrider"
)

var dialects = map[string]postrider.Dialect{
	"postgres": postrider.Postgres, "mysql": postrider.MySQL, "sqlite": postrider.SQLite}

// New returns the driver. The client then writes in the *gorm.DB that db.Transaction, db.Begin or a
// hook such as AfterCreate provides, and returns postrider.ErrNoTransaction for any other.
//
// Postrider's own statements go directly to the transaction's connection, so that payloads stay out
// of GORM's log.
func New(db *gorm.DB) (postrider.Driver[*gorm.DB], error) {
	var none postrider.Driver[*gorm.DB]
	if db == nil || db.Config == nil || db.Dialector == nil {
		return none, fmt.Errorf("%w: postridergorm.New needs the result of gorm.Open", postrider.ErrInvalid)
	}
	dialect, isKnown := dialects[db.Name()]
	if !isKnown {
		return none, fmt.Errorf("%w: Postrider supports GORM's postgres, mysql and sqlite, but not %s",
			postrider.ErrInvalid, db.Name())
	}
	pool, err := db.DB()
	if err != nil {
		return none, err
	}
	driver := postrider.SQLLibrary(pool, dialect, transactionOf, func(ctx context.Context, tx *sql.Tx) *gorm.DB {
		return withConnection(ctx, db, tx)
	})
	driver.DeferCommits = func(tx *gorm.DB, handler func(*gorm.DB) error) error {
		plain, isPlain := transactionOf(tx).(*sql.Tx)
		if !isPlain {
			return handler(tx)
		}
		deferred := &deferredTx{Tx: plain, pool: pool}
		err := handler(withConnection(tx.Statement.Context, tx, deferred))
		if closing := deferred.closeRows(); err == nil {
			err = closing
		}
		if err != nil || !deferred.hasLostWork.Load() {
			return err
		}
		return fmt.Errorf("%w; the handler has called Rollback and returned nil", postrider.ErrTransactionEnded)
	}
	return driver, nil
}

// transactionOf returns nil if tx is not in a transaction.
func transactionOf(tx *gorm.DB) postrider.SQLTx {
	if tx == nil || tx.Statement == nil {
		return nil
	}
	connection := tx.Statement.ConnPool
	if prepared, ok := connection.(*gorm.PreparedStmtTX); ok && prepared != nil {
		connection = prepared.Tx // MySQL cannot prepare a savepoint.
	}
	if _, isTransaction := connection.(gorm.TxCommitter); !isTransaction {
		return nil
	}
	return connection
}

func withConnection(ctx context.Context, db *gorm.DB, connection gorm.ConnPool) *gorm.DB {
	session := db.Session(&gorm.Session{NewDB: true, Context: ctx}) // A context makes GORM copy the statement.
	session.Statement.ConnPool = connection
	return session
}
