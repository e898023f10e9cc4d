// Package howto has the Go code of the guides in docs/jobs.
package howto

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log"
	"strconv"
	"strings"
	"time"

	"postrider"
)

var (
	worker postrider.Worker
	client *postrider.Client[*sql.Tx]
	copied []int
)

func deliver(_ context.Context, address string) error {
	if strings.HasSuffix(address, "@down.example") {
		return errors.New("the mail server is down")
	}
	return nil
}

// [retry]
type Mail struct {
	To string `json:"to"`
}

var SendMail = postrider.Define[Mail]("mail:send", postrider.JobOptions{
	MaxAttempts: 8, Backoff: &postrider.Backoff{Initial: 10 * time.Second, Maximum: 10 * time.Minute}})

func init() {
	SendMail.Handle(&worker, func(ctx context.Context, job *postrider.Job[Mail]) error {
		if !strings.Contains(job.Payload.To, "@") {
			return postrider.Fail("bad_address", "") // a dead letter at once
		}
		if err := deliver(ctx, job.Payload.To); err != nil {
			return err // any other error is retried
		}
		return job.SetResult(map[string]string{"sent_to": job.Payload.To})
	})
}

// [retry]

// [timeout]
var Export = postrider.Define[[]int]("export", postrider.JobOptions{
	Timeout: 30 * time.Second, TimeoutLimit: time.Hour})

func init() {
	Export.Handle(&worker, func(ctx context.Context, job *postrider.Job[[]int]) error {
		start, _ := strconv.Atoi(job.Checkpoint) // 0 in the first attempt
		for index := start; index < len(job.Payload); index++ {
			copied = append(copied, job.Payload[index])
			update := postrider.Update{Checkpoint: strconv.Itoa(index + 1), Extend: 30 * time.Second}
			if err := job.Update(update); err != nil { // after a timeout or a cancellation
				return err
			}
		}
		return nil
	})
}

// [timeout]

// [cancel]
func remindTomorrow(ctx context.Context, tx *sql.Tx, address string) (jobID string, err error) {
	return client.Enqueue(ctx, tx, SendMail.New(Mail{To: address}, postrider.JobOptions{Delay: 24 * time.Hour}))
}

func postponeReminder(ctx context.Context, tx *sql.Tx, jobID string) (bool, error) {
	return client.RescheduleJob(ctx, tx, jobID, 7*24*time.Hour)
}

func dropReminder(ctx context.Context, tx *sql.Tx, jobID string) (bool, error) {
	return client.CancelJob(ctx, tx, jobID)
}

// [cancel]

// [debounce]
func cartChanged(ctx context.Context, tx *sql.Tx, cart int, items []int) error {
	_, err := client.Enqueue(ctx, tx, Export.New(items, postrider.JobOptions{
		UniqueKey: fmt.Sprint("cart:", cart), Replace: true, Delay: 5 * time.Second}))
	return err
}

// [debounce]

func requestExport(ctx context.Context, tx *sql.Tx, user int, items []int) (isNew bool, err error) {
	options := postrider.JobOptions{UniqueKey: fmt.Sprint("user:", user)}
	job, err := client.TryEnqueue(ctx, tx, Export.New(items, options))
	return err == nil && !job.Skipped, err
}

// [expire]
func requestCode(ctx context.Context, tx *sql.Tx, user int) error {
	_, err := client.Enqueue(ctx, tx, postrider.NewJob{Name: "send_code", Payload: user, ExpiresAfter: 5 * time.Minute})
	return err
}

// [expire]

// [schedule]
var Report = postrider.Define[struct{}]("report", postrider.JobOptions{Timeout: 30 * time.Minute})

func init() {
	worker.Schedule(postrider.Schedule{Cron: "0 3 * * *", TimeZone: "Europe/Berlin", Job: Report.New(struct{}{})})
	Report.Handle(&worker, func(ctx context.Context, job *postrider.Job[struct{}]) error {
		log.Printf("Writing the report for %s.", job.Headers["postrider-slot"])
		return nil
	})
}

// [schedule]

// [set-schedule]
func subscribe(ctx context.Context, tx *sql.Tx, user int, address, timeZone string) error {
	return client.SetSchedule(ctx, tx, postrider.Schedule{Name: fmt.Sprint("digest:", user),
		Cron: "0 8 * * MON", TimeZone: timeZone, Job: SendMail.New(Mail{To: address})})
}

func unsubscribe(ctx context.Context, tx *sql.Tx, user int) (bool, error) {
	return client.DeleteSchedule(ctx, tx, fmt.Sprint("digest:", user))
}

// [set-schedule]
