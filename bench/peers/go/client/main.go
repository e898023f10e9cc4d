// A worker on Postrider's Go client.
package main

import (
	"context"
	"flag"

	"postrider"

	. "peers/tally"
)

func main() {
	var starts Starts
	var worker postrider.Worker
	flag.StringVar(&worker.Store, "db", "", "")
	flag.IntVar(&worker.Concurrency, "concurrency", 0, "0: its default")
	flag.IntVar(&starts.Expected, "expect", 0, "")
	flag.Parse()
	worker.Job("noop", func(_ context.Context, job *postrider.Attempt) error {
		starts.Note(Number(job.Body, `"n":`))
		return nil
	})
	go func() { Check(worker.Work(context.Background(), "bench")) }()
	starts.PrintAtSigterm()
}
