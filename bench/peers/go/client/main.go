// A worker on Postrider's Go client.
package main

import (
	"context"
	"flag"
	"fmt"

	"postrider"

	. "peers/tally"
)

func main() {
	var starts Starts
	var worker postrider.Worker
	flag.StringVar(&worker.Store, "db", "", "")
	flag.IntVar(&worker.Concurrency, "concurrency", 0, "0: its default")
	flag.IntVar(&starts.Expected, "expect", 0, "")
	subscribers, unordered := flag.Int64("subscribers", 0, ""), flag.Bool("unordered", false, "")
	flag.Parse()
	subscription := postrider.Subscription{On: []string{"order.paid"}, Unordered: *unordered}
	for index := range *subscribers {
		worker.Subscriber(fmt.Sprint("subscriber_", index), subscription, func(_ context.Context, job *postrider.Attempt) error {
			starts.Note(*subscribers*Number(job.Body, `"n":`) + index)
			return nil
		})
	}
	queue := "bench"
	if *subscribers > 0 {
		queue = "default"
	}
	worker.Job("noop", func(_ context.Context, job *postrider.Attempt) error {
		starts.Note(Number(job.Body, `"n":`))
		return nil
	})
	go func() { Check(worker.Work(context.Background(), queue)) }()
	starts.PrintAtSigterm()
}
