// Enqueues jobs in batches with Postrider's Go client or with River, and prints how many seconds that took.
package main

import (
	"context"
	"flag"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"

	"postrider"
	"postrider/postriderpgx"

	. "peers/tally"
)

type args struct {
	A   int    `json:"a"`
	N   int    `json:"n"`
	Pad string `json:"pad"`
}

func (args) Kind() string { return "noop" }

func main() {
	db, with := flag.String("db", "", ""), flag.String("with", "", "EnqueueMany, InsertMany or InsertManyFast")
	batches, size := flag.Int("batches", 0, "after one that is not timed"), flag.Int("size", 0, "")
	flag.Parse()
	ctx, pad := context.Background(), strings.Repeat("x", 265)
	pool := Must(pgxpool.New(ctx, *db))
	ours, noop := postrider.NewClient(postriderpgx.New(pool)), postrider.Define[args]("noop")
	theirs := Must(river.NewClient(riverpgxv5.New(pool), &river.Config{}))
	forRiver := func(payloads []args) []river.InsertManyParams {
		jobs := make([]river.InsertManyParams, len(payloads))
		for i, payload := range payloads {
			jobs[i].Args = payload
		}
		return jobs
	}
	write := map[string]func(pgx.Tx, []args){
		"EnqueueMany":    func(tx pgx.Tx, payloads []args) { Must(ours.EnqueueMany(ctx, tx, noop.NewMany(payloads))) },
		"InsertMany":     func(tx pgx.Tx, payloads []args) { Must(theirs.InsertManyTx(ctx, tx, forRiver(payloads))) },
		"InsertManyFast": func(tx pgx.Tx, payloads []args) { Must(theirs.InsertManyFastTx(ctx, tx, forRiver(payloads))) },
	}[*with]
	var began time.Time
	for batch := range *batches + 1 {
		if batch == 1 {
			began = time.Now()
		}
		payloads := make([]args, *size)
		for i := range payloads {
			n := batch**size + i
			payloads[i] = args{n % 10000, n, pad}
		}
		tx := Must(pool.Begin(ctx))
		write(tx, payloads)
		Check(tx.Commit(ctx))
	}
	Print(time.Since(began).Seconds())
}
