// Command first_job creates Postrider's tables in SQLite, enqueues a job in a transaction, and runs it.
package main

import (
	"context"
	"database/sql"
	"fmt"
	"log"

	_ "github.com/mattn/go-sqlite3"

	"postrider"
)

type User struct{ Name string }

func signUp(ctx context.Context, db *sql.DB, client *postrider.Client[*sql.Tx], user User) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, "INSERT INTO users VALUES (?)", user.Name); err != nil {
		return err
	}
	if _, err := client.Enqueue(ctx, tx, postrider.NewJob{Name: "welcome", Payload: user}); err != nil {
		return err
	}
	return tx.Commit() // The user and the job commit together, or not at all.
}

func work(ctx context.Context) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	worker := postrider.Worker{Store: "sqlite:app.db"}
	worker.Job("welcome", func(ctx context.Context, job *postrider.Attempt) error {
		var user User
		if err := job.Decode(&user); err != nil {
			return postrider.Fail("bad_payload", "")
		}
		fmt.Println("Welcome,", user.Name)
		stop() // A service would run until signal.NotifyContext ends its context.
		return nil
	})
	return worker.Work(ctx)
}

func run(ctx context.Context) error {
	db, err := sql.Open("sqlite3", "app.db?_txlock=immediate&_synchronous=FULL")
	if err != nil {
		return err
	}
	defer db.Close()
	client := postrider.NewClient(postrider.SQL(db, postrider.SQLite))
	if err := client.Migrate(ctx, "sqlite:app.db"); err != nil {
		return err
	}
	if _, err := db.ExecContext(ctx, "CREATE TABLE IF NOT EXISTS users (name TEXT)"); err != nil {
		return err
	}
	if err := signUp(ctx, db, client, User{"Ada"}); err != nil {
		return err
	}
	return work(ctx)
}

func main() {
	if err := run(context.Background()); err != nil {
		log.Fatal(err)
	}
}
