// Command actor is the Go client behind the requests of contract_test.py, which describes them.
package main

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"log"
	"net/http"
	"net/url"
	"os"
	"os/signal"
	"strconv"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"
	"gorm.io/gorm"

	"actor/stores"
	"postrider"
	"postrider/postridergorm"
	"postrider/postriderpgx"
	"postrider/postridertest"
)

type request struct {
	jobRequest
	Op, Name, Trace, Secret, Body, ID, Queue string
	Write                                    string
	Queries                                  int
	Payload                                  json.RawMessage
	Hex                                      *string
	Aggregate                                [2]string
	Version                                  *int64
	Headers                                  map[string]string
	At                                       time.Time
	Priority                                 int
	Expected, Written                        []string
	DelayMs                                  int64  `json:"delay_ms"`
	ContentType                              string `json:"content_type"`
	IdempotencyKey                           string `json:"idempotency_key"`
	IdempotencyScope                         string `json:"idempotency_scope"`
	UniqueKey                                string `json:"unique_key"`
	SerialKey                                string `json:"serial_key"`
	MaxAttempts                              int    `json:"max_attempts"`
	OnFailed                                 string `json:"on_failed"`
}

type traceKey struct{}

var errAssertion, errRollback = errors.New("assertion"), errors.New("rollback")

type recorder struct{ err error }

func (*recorder) Helper()                 {}
func (r *recorder) Fatalf(string, ...any) { r.err = errAssertion }

type actor[Tx any] struct {
	driver postrider.Driver[Tx]
	client *postrider.Client[Tx]
	input  *json.Decoder
}

// serveRequests returns at the end of the input, or at the end of the transaction that it is in.
func (a actor[Tx]) serveRequests(ctx context.Context, tx *Tx) error {
	for {
		var next request
		if err := a.input.Decode(&next); err != nil {
			return err
		}
		switch next.Op {
		case "commit":
			return nil
		case "rollback":
			return errRollback
		case "begin":
			respond(nil, a.driver.InTransaction(ctx, func(begun Tx) error {
				*tx = begun // It stays there when it has ended, for requests outside of a transaction.
				respond(nil, nil)
				return a.serveRequests(ctx, tx)
			}))
		default:
			respond(a.perform(context.WithValue(ctx, traceKey{}, next.Trace), *tx, next))
		}
	}
}

func (a actor[Tx]) perform(ctx context.Context, tx Tx, r request) (any, error) {
	var payload any
	if r.Hex != nil {
		payload, _ = hex.DecodeString(*r.Hex)
	} else if r.Payload != nil {
		payload = r.Payload
	}
	delay := time.Duration(r.DelayMs) * time.Millisecond
	switch r.Op {
	case "emit":
		return a.client.Emit(ctx, tx, postrider.NewEvent{Type: r.Name, Payload: payload, Version: r.Version, ID: r.ID,
			Aggregate: postrider.Aggregate{Type: r.Aggregate[0], ID: r.Aggregate[1]}, ContentType: r.ContentType,
			Headers: r.Headers, Delay: delay, At: r.At, IdempotencyKey: r.IdempotencyKey, IdempotencyScope: r.IdempotencyScope})
	case "beside":
		return nil, a.beside(ctx, tx, r)
	case "webhook":
		verifier, _ := standardwebhooks.NewWebhook(r.Secret)
		header := http.Header{}
		for name, value := range r.Headers {
			header.Set(name, value)
		}
		event, err := postrider.VerifyWebhook(verifier, header, []byte(r.Body))
		if err != nil {
			return "forged", nil
		}
		isNew, err := a.client.Claim(ctx, tx, event, "hook", "default")
		return []any{event.Type, []string{event.Aggregate.Type, event.Aggregate.ID}, json.RawMessage(event.Body), isNew}, err
	}
	if result, err := a.performOnJobs(ctx, tx, r, payload); err != errUnknownOperation {
		return result, err
	}
	var t recorder
	result := []any{}
	for _, event := range postridertest.RequireEvents(&t, a.client, tx, r.Expected, func() {
		for _, name := range r.Written {
			_, t.err = a.client.Emit(ctx, tx, postrider.NewEvent{Type: name, Payload: map[string]string{"is": name},
				Aggregate: postrider.Aggregate{Type: "order", ID: "1"}, Headers: map[string]string{"a": "b"}})
		}
	}) {
		result = append(result, []any{json.RawMessage(event.Body), []string{event.Aggregate.Type, event.Aggregate.ID}, event.Headers})
	}
	return result, t.err
}

func respond(result any, err error) {
	response := map[string]any{"result": result}
	if err != nil && err != errRollback {
		response = map[string]any{"error": err.Error()}
	}
	for name, known := range map[string]error{"no_transaction": postrider.ErrNoTransaction, "invalid": postrider.ErrInvalid,
		"key_reused": postrider.ErrKeyReused, "content_conflict": postrider.ErrContentConflict,
		"schema_outdated": postrider.ErrSchemaOutdated, "job_failed": postrider.ErrJobFailed, "timeout": context.DeadlineExceeded} {
		if errors.Is(err, known) {
			response["error"] = name
		}
	}
	if err := json.NewEncoder(os.Stdout).Encode(response); err != nil {
		log.Fatal(err)
	}
}

type order struct {
	Name, Then string
	Steps      []string
}

func (a actor[Tx]) effect(ctx context.Context, tx Tx, attempt *postrider.Attempt) (any, error) {
	var given order
	if err := attempt.Decode(&given); err != nil {
		return nil, err
	}
	if _, err := a.driver.Query(ctx, tx, "INSERT INTO effects (name) VALUES ('"+given.Name+"')"); err != nil {
		return nil, err
	}
	_, err := a.client.Emit(ctx, tx, postrider.NewEvent{Type: "effect.done", Payload: map[string]string{"name": given.Name}})
	if err == nil {
		err = a.takeSteps(ctx, tx, attempt, given)
	}
	switch {
	case given.Then == "enqueue" && err == nil:
		_, err = a.client.Enqueue(ctx, tx, postrider.NewJob{Name: "follow_up", Queue: "later"})
	case given.Then == "refuse":
		return nil, postrider.Refuse("sold\nout")
	case given.Then == "throw":
		return nil, errors.New("thrown on purpose")
	case given.Then == "swallow" && a.driver.Dialect == postrider.Postgres:
		_, _ = a.driver.Query(ctx, tx, "SELECT 1 / 0")
	case given.Then == "swallow":
		_, _ = a.driver.Query(ctx, tx, "ROLLBACK")
	}
	return map[string]string{"did": given.Name}, err
}

func (a actor[Tx]) newWorker() *postrider.Worker {
	worker := &postrider.Worker{Store: os.Getenv("ACTOR_STORE"), Schema: a.client.Schema, Prefix: a.client.Prefix, Concurrency: 4}
	once := a.client.Inbox(func(ctx context.Context, tx Tx, attempt *postrider.Attempt) error {
		_, err := a.effect(ctx, tx, attempt)
		return err
	})
	loseFirstResult := func(ctx context.Context, attempt *postrider.Attempt) error {
		var given order
		if err := once(ctx, attempt); err != nil || attempt.Decode(&given) != nil || given.Then != "again" || attempt.Number > 1 {
			return err
		}
		return postrider.Retry("lost", "", 10*time.Millisecond)
	}
	worker.Job("effect", loseFirstResult)
	worker.Message("*", loseFirstResult)
	worker.Job("action", a.client.SagaStep(postrider.Action, a.effect))
	worker.Job("undo", a.client.SagaStep(postrider.Undo, a.effect))
	worker.Job("question", a.client.SagaStep(postrider.Question, nil))
	valueJob.Handle(worker, handleValue)
	return worker
}

func (a actor[Tx]) serveHandlers(ctx context.Context, mode string) error {
	worker := a.newWorker()
	if cron := os.Getenv("ACTOR_CRON"); cron != "" {
		worker.Schedule(postrider.Schedule{Name: "tick", Cron: cron, TimeZone: "Europe/Berlin",
			Job: postrider.NewJob{Name: valueJob.Name(), Queue: "ticks", Payload: map[string]string{"result": "tick"}}})
		postrider.Define[valueOrder]("mail", postrider.JobOptions{Queue: "mail", MaxAttempts: 1}).Handle(worker, handleValue)
	}
	a.addStartHandlers(worker)
	worker.Relay = os.Getenv("ACTOR_RELAY") != ""
	if mode == "work" {
		return worker.Work(ctx)
	}
	consumer := "billing"
	if name := os.Getenv("ACTOR_NEW_NAME"); name != "" {
		consumer, worker.RenamedFrom = name, consumer
	}
	return worker.Receive(ctx, os.Getenv("ACTOR_BROKER"), os.Getenv("ACTOR_QUEUE"), consumer)
}

func serve[Tx any](ctx context.Context, mode string, driver postrider.Driver[Tx]) error {
	if inTransaction := driver.InTransaction; os.Getenv("ACTOR_SWALLOWS") != "" {
		driver.InTransaction = func(ctx context.Context, body func(Tx) error) error {
			_ = inTransaction(ctx, body)
			return nil
		}
	}
	a := actor[Tx]{driver, postrider.NewClient(driver), json.NewDecoder(os.Stdin)}
	a.client.Schema, a.client.Prefix = os.Getenv("ACTOR_SCHEMA"), os.Getenv("ACTOR_PREFIX")
	a.client.Inject = func(ctx context.Context, headers map[string]string) {
		if trace, _ := ctx.Value(traceKey{}).(string); trace != "" {
			headers["traceparent"] = trace
		}
	}
	if mode == "requests" {
		return a.serveRequests(ctx, new(Tx))
	}
	return a.serveHandlers(ctx, mode)
}

func run(ctx context.Context, mode string) error {
	if mode == "conformance" {
		return serveConformance(ctx)
	} else if mode == "faults" {
		return serveFaults(ctx)
	} else if mode == "stores" {
		return serveStores(ctx)
	} else if mode == "subscribers" {
		return serveSubscribers(ctx, os.Args[2])
	} else if mode == "guarantees" {
		return serveGuarantees(ctx)
	} else if mode == "migrate" {
		return postrider.NewClient(postrider.SQL(nil, postrider.SQLite)).Migrate(ctx, os.Args[2])
	}
	store, err := url.Parse(os.Getenv("ACTOR_STORE"))
	if err != nil {
		return err
	}
	if os.Args[2] == "pgx" {
		options := "?pool_max_conns=" + strconv.Itoa(poolSize())
		if os.Getenv("ACTOR_POOLER") != "" {
			options += "&default_query_exec_mode=exec"
		}
		pool, err := pgxpool.New(ctx, store.String()+options)
		if err != nil {
			return err
		}
		return serve[pgx.Tx](ctx, mode, postriderpgx.New(pool))
	}
	db, dialect, err := stores.Open(store)
	if err != nil {
		return err
	}
	db.SetMaxOpenConns(poolSize())
	if os.Args[2] != "gorm" {
		return serve(ctx, mode, postrider.SQL(db, dialect))
	}
	orm, err := stores.Gorm(db, dialect, &gorm.Config{})
	if err != nil {
		return err
	}
	driver, err := postridergorm.New(orm)
	if err != nil {
		return err
	}
	return serve(ctx, mode, driver)
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Args[1]); err != nil {
		log.Fatal(err)
	}
}
