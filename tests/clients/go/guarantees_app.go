package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"strings"
	"syscall"
	"time"

	"postrider"
)

func askDirector(ctx context.Context, item string, failure error) error {
	if os.Getenv("APP_IGNORES_STOP") != "" {
		ctx = context.WithoutCancel(ctx)
	}
	request, err := http.NewRequestWithContext(ctx, "GET", "http://127.0.0.1:"+os.Getenv("APP_DIRECTOR")+"/"+item, nil)
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	action, err := io.ReadAll(response.Body)
	if string(action) == "crash" {
		_ = syscall.Kill(os.Getpid(), syscall.SIGKILL)
		select {}
	} else if string(action) == "fail" {
		return failure
	} else if string(action) == "error" {
		return io.ErrUnexpectedEOF
	}
	return err
}

func insertItem(ctx context.Context, tx *sql.Tx, item string) error {
	_, err := tx.ExecContext(ctx, "INSERT INTO effects (item) VALUES ('"+item+"')")
	return err
}

func policyOfCell() (timeout time.Duration, delays []time.Duration, err error) {
	if given := os.Getenv("APP_RETRY_DELAYS_MS"); given != "" {
		if err = json.Unmarshal([]byte(given), &delays); err != nil {
			return 0, nil, err
		}
	}
	for index := range delays {
		delays[index] *= time.Millisecond
	}
	timeout, err = time.ParseDuration("0" + os.Getenv("APP_TIMEOUT_MS") + "ms")
	return timeout, delays, err
}

func takeSteps(saga *postrider.Saga[*sql.Tx], key string, options postrider.StepOptions) error {
	if err := saga.Pivot(); err != nil {
		return err
	}
	for _, item := range []string{key + "1", key + "2", key + "3"} {
		ask := func(ctx context.Context, _ string) error { return askDirector(ctx, item, postrider.Refuse("refused")) }
		insert := func(ctx context.Context, tx *sql.Tx) error { return insertItem(ctx, tx, item) }
		if _, err := saga.WaitAny("wait "+item, []string{item}, postrider.Forever); err != nil {
			return err
		} else if err := saga.Step(item, ask, nil, options); err != nil {
			return err
		} else if err := saga.Transaction("effect "+item, insert, nil); err != nil {
			return err
		}
	}
	return nil
}

// serveGuarantees is the application of tests/guarantees, whose README.md describes it.
func serveGuarantees(ctx context.Context) error {
	driver, err := openStore(os.Getenv("APP_URL"))
	if err != nil {
		return err
	}
	timeout, delays, err := policyOfCell()
	if err != nil {
		return err
	}
	column, client := os.Getenv("APP_COLUMN"), postrider.NewClient(driver)
	itemOf := func(attempt *postrider.Attempt) string { return strings.Trim(string(attempt.Body), `"`) }
	insertOnce := client.Inbox(func(ctx context.Context, tx *sql.Tx, attempt *postrider.Attempt) error {
		return insertItem(ctx, tx, itemOf(attempt))
	})
	handle := func(ctx context.Context, attempt *postrider.Attempt) error {
		if err := askDirector(ctx, itemOf(attempt), postrider.Fail("refused", "")); err != nil {
			if os.Getenv("APP_RETURNS_AT_STOP") != "" && ctx.Err() != nil {
				return nil
			}
			return err
		}
		return insertOnce(ctx, attempt)
	}
	worker := &postrider.Worker{Relay: column == "job_route"}
	for _, name := range strings.Fields(os.Getenv("APP_HANDLERS")) {
		switch column {
		case "subscriber":
			worker.Subscriber(name, postrider.Subscription{On: []string{name + ".*"},
				OnFailed: postrider.FailurePolicy(os.Getenv("APP_ON_FAILED")),
				Options:  postrider.JobOptions{Timeout: timeout, RetryDelays: delays}}, handle)
		case "message":
			worker.Message(name+".item", handle)
		case "saga":
			postrider.HandleSaga(worker, client, postrider.DefineSaga[string, bool](name),
				func(saga *postrider.Saga[*sql.Tx], key string) (bool, error) {
					return true, takeSteps(saga, key, postrider.StepOptions{Timeout: timeout, RetryDelays: delays})
				})
		default:
			worker.Job(name, handle)
		}
	}
	if column == "message" {
		return worker.Receive(ctx, "", "", "")
	}
	return worker.Work(ctx)
}
