package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"

	"postrider"
)

type breakage struct {
	Text  string
	Retry bool
}

// addStartHandlers registers what starts_test.py describes.
func (a actor[Tx]) addStartHandlers(worker *postrider.Worker) {
	if limit, err := strconv.Atoi(os.Getenv("ACTOR_QUEUE_LIMIT")); err == nil {
		worker.QueueConcurrency = map[string]int{"default": limit}
	}
	postrider.Define[order]("typed").Handle(worker, postrider.Inbox(a.client,
		func(ctx context.Context, tx Tx, job *postrider.Job[order]) error {
			_, err := a.effect(ctx, tx, job.Attempt)
			return err
		}))
	postrider.DefineEvent[order]("typed").Handle(worker, postrider.MessageInbox(a.client,
		func(ctx context.Context, tx Tx, message *postrider.Message[order]) error {
			_, err := a.effect(ctx, tx, message.Attempt)
			return err
		}))
	postrider.HandleSaga(worker, a.client, postrider.DefineSaga[int, int]("idle"),
		func(*postrider.Saga[Tx], int) (int, error) { return 0, nil })
	postrider.Define[breakage]("broken").Handle(worker, func(_ context.Context, job *postrider.Job[breakage]) error {
		err := fmt.Errorf("the export failed: %w", errors.New(job.Payload.Text))
		if job.Payload.Retry {
			return fmt.Errorf("%w: %v", postrider.Retry("exception", "", 0), err)
		}
		return err
	})
}
