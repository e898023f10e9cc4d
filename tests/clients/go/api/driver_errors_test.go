package api

import (
	"context"
	"database/sql"
	"errors"
	"testing"
	"time"

	"postrider"
	"postrider/postridertest"
)

// fieldError has its code where Bun's driver has it, and none in its text.
type fieldError struct{ code string }

func (e fieldError) Error() string         { return "Fehler" }
func (e fieldError) Field(key byte) string { return map[byte]string{'C': e.code}[key] }

// withErrors returns a client whose driver replaces each error of the database.
func (db *database) withErrors(replace func(error) error) *postrider.Client[*sql.Tx] {
	driver := postrider.SQL(db.DB, db.dialect)
	query := driver.Query
	driver.Exec = nil
	driver.Query = func(ctx context.Context, tx *sql.Tx, statement string, args ...any) ([][]string, error) {
		rows, err := query(ctx, tx, statement, args...)
		if err != nil {
			return nil, replace(err)
		}
		return rows, nil
	}
	return named(postrider.NewClient(driver))
}

// writesAfter returns the number of effects after all attempts of a job that runs these statements.
func (db *database) writesAfter(client *postrider.Client[*sql.Tx], statements ...string) int {
	worker := quietWorker()
	worker.Job("late", client.Inbox(func(ctx context.Context, tx *sql.Tx, _ *postrider.Attempt) error {
		for _, statement := range statements {
			if _, err := tx.ExecContext(ctx, statement); err != nil {
				return err
			}
		}
		return nil
	}))
	db.commit(postrider.NewJob{Name: "late", MaxAttempts: 3})
	postridertest.RunCommittedJobs(db.t, client, worker, postridertest.Options{Advance: time.Hour})
	return len(column(db.t, db, "SELECT name FROM effects"))
}

const lateWrite = "INSERT INTO effects (name) VALUES ('late')"

func TestAWriteAfterARollbackIsNotRepeatedWhateverTheDriverSays(t *testing.T) {
	db := open(t)
	client := db.withErrors(func(error) error { return errors.New("Fehler") })
	statements := []string{"ROLLBACK", lateWrite}
	if db.dialect == postrider.MySQL {
		statements = append(statements, "COMMIT")
	}
	equal(t, db.writesAfter(client, statements...), 1)
}

func TestTheCodeOfBunsDriverShowsARollbackBeforeANewTransaction(t *testing.T) {
	db := open(t)
	if db.dialect != postrider.Postgres {
		t.Skip("that driver is for PostgreSQL")
	}
	client := db.withErrors(func(err error) error {
		var coded interface{ SQLState() string }
		if errors.As(err, &coded) {
			return fieldError{coded.SQLState()}
		}
		return err
	})
	equal(t, db.writesAfter(client, "ROLLBACK", lateWrite, "BEGIN"), 1)
}
