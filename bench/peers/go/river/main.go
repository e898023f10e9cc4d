// River: migrate, load or work.
package main

import (
	"context"
	"flag"
	"strings"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"

	. "peers/tally"
)

type args struct {
	A   int64  `json:"a"`
	N   int64  `json:"n"`
	Pad string `json:"pad"`
}

func (args) Kind() string { return "noop" }

func job(n int64) args { return args{n % 10000, n, strings.Repeat("x", 265)} }

func main() {
	var starts Starts
	var config river.Config
	db, do := flag.String("db", "", ""), flag.String("do", "work", "")
	slots := flag.Int("workers", 100, "as in its README")
	flag.IntVar(&starts.Expected, "expect", 0, "")
	flag.DurationVar(&config.FetchCooldown, "cooldown", 0, "0: its default")
	flag.DurationVar(&config.FetchPollInterval, "poll", 0, "0: its default")
	flag.Parse()
	ctx := context.Background()
	pool := Must(pgxpool.New(ctx, *db))
	driver := riverpgxv5.New(pool)
	switch *do {
	case "migrate":
		Must(Must(rivermigrate.New(driver, nil)).Migrate(ctx, rivermigrate.DirectionUp, nil))
	case "load":
		jobs := make([]river.InsertManyParams, starts.Expected)
		for n := range jobs {
			jobs[n].Args = job(int64(n))
		}
		Must(Must(river.NewClient(driver, &config)).InsertManyFast(ctx, jobs))
	case "work":
		config.Queues = map[string]river.QueueConfig{river.QueueDefault: {MaxWorkers: *slots}}
		config.Workers = river.NewWorkers()
		river.AddWorker(config.Workers, river.WorkFunc(func(_ context.Context, j *river.Job[args]) error {
			starts.Note(j.Args.N)
			return nil
		}))
		Check(Must(river.NewClient(driver, &config)).Start(ctx))
		starts.PrintAtSigterm()
	}
}
