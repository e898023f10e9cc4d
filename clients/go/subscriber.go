package postrider

import (
	"context"
	"fmt"
	"reflect"
	"regexp"
	"strings"
)

const maxBytesWithNames = 100_000

var eventPattern = regexp.MustCompile(`^(\*|[^*]+(\.\*)?)$`)

// FailurePolicy says what becomes of the jobs behind a dead letter that has their serial key or aggregate.
type FailurePolicy string

// With HaltAfterFailure, the later jobs wait until the dead letter is retried or discarded.
const (
	SkipAfterFailure FailurePolicy = "skip"
	HaltAfterFailure FailurePolicy = "halt"
)

// Subscription says which events start the job of a subscriber.
type Subscription struct {
	// On has types of events, or patterns such as "order.*" or "*".
	On []string
	// A subscriber gets the events of one aggregate in order, unless Unordered is set.
	Unordered bool
	// RenamedFrom is the job's former name. Without it, a new name is a new subscriber.
	RenamedFrom string
	// With FromBeginning, a new subscriber gets the retained events before any new one.
	FromBeginning bool
	// Options replace those of a Definition. They have no Delay, At, Replace or IdempotencyKey.
	Options JobOptions
	// OnFailed is HaltAfterFailure by default, unless the subscriber is unordered.
	OnFailed FailurePolicy
}

// subscriber is an entry of the frame hello.
type subscriber struct {
	Job           string    `json:"job"`
	On            []string  `json:"on"`
	Queue         string    `json:"queue"`
	Options       jobFields `json:"options"`
	Ordered       bool      `json:"ordered"`
	RenamedFrom   string    `json:"renamed_from,omitempty"`
	FromBeginning bool      `json:"from_beginning,omitempty"`

	template NewJob
}

// Subscriber registers the handler of a job that runs for each event of the subscription. Call it
// before Work. It panics if the subscription is invalid, or if the job already has a handler.
func (w *Worker) Subscriber(name string, subscription Subscription, handler Handler) {
	w.declare(NewJob{Name: name}, subscription)
	w.Job(name, handler)
}

// Subscriber is Worker.Subscriber with the definition's name, options and type of payload.
func (d Definition[P]) Subscriber(worker *Worker, subscription Subscription, handler JobHandler[P]) {
	worker.addQueue(d.defaults.Queue)
	d.defaults = worker.declare(d.defaults, subscription)
	d.Handle(worker, handler)
}

// Subscriber is Worker.Subscriber for this event, whose codec decodes the payload. The subscription
// can name further types that have the same payload.
func (d EventDefinition[P]) Subscriber(worker *Worker, name string, subscription Subscription, handler JobHandler[P]) {
	subscription.On = append([]string{d.eventType}, subscription.On...)
	worker.Subscriber(name, subscription, recallableIfTransactional(handler, func(ctx context.Context, attempt *Attempt) error {
		payload, err := d.Decode(&Event{Type: d.eventType, Body: attempt.Body})
		if err != nil {
			return err
		}
		return handler(ctx, &Job[P]{attempt, payload})
	}))
}

// Retire ends a subscriber once no running worker declares it. Otherwise its events would wait for it.
func (w *Worker) Retire(name string) {
	declared.Lock()
	defer declared.Unlock()
	w.retired = append(w.retired, name)
}

// subscribed leaves out the retired subscribers, which only finish their jobs.
func (w *Worker) subscribed() []*subscriber {
	isRetired := map[string]bool{}
	for _, name := range w.retired {
		isRetired[name] = true
	}
	var active []*subscriber
	for _, each := range w.subscribers {
		if !isRetired[each.Job] {
			active = append(active, each)
		}
	}
	return active
}

// Subscribe registers the subscribers from a program that neither migrates nor writes, so that they miss no
// event. The args are further options of `postrider route subscribe`; Worker.Args does not apply.
func (w *Worker) Subscribe(ctx context.Context, args ...string) error {
	if len(w.subscribers) == 0 {
		return nil
	}
	err := registerSubscribers(ctx, tableNames{w.Schema, w.Prefix}, w.Store, w.subscribed(), args, nil)
	if err == nil {
		w.markRegistered()
	}
	return err
}

// declare returns the job with the subscription's options.
func (w *Worker) declare(job NewJob, given Subscription) NewJob {
	job = job.with([]JobOptions{given.Options})
	onFailed := orDefault(given.OnFailed, job.OnFailed)
	job.OnFailed = "" // It may need the key that the subscription adds.
	prepared, err := job.prepare()
	job.OnFailed = onFailed
	isValid := len(given.On) > 0
	for _, pattern := range given.On {
		isValid = isValid && eventPattern.MatchString(pattern)
	}
	if !isValid {
		err = invalid(`On needs types of events, or patterns such as "order.*" or "*"`)
	} else if prepared.when != nil || job.Replace || job.IdempotencyKey != "" {
		err = invalid("a subscriber cannot have Delay, At, Replace or IdempotencyKey")
	} else if onFailed != "" && onFailed != SkipAfterFailure && onFailed != HaltAfterFailure {
		err = invalid("OnFailed must be SkipAfterFailure or HaltAfterFailure")
	} else if onFailed == HaltAfterFailure && given.Unordered && job.SerialKey == "" {
		err = invalid("HaltAfterFailure has no key to hold up; remove Unordered, or give a SerialKey")
	}
	if err != nil {
		panic(fmt.Errorf("%w (in the subscriber %q)", err, job.Name))
	}
	options := prepared.fields()
	options.Job, options.Queue, options.Headers = "", "", nil
	w.addSubscriber(&subscriber{job.Name, given.On, orDefault(job.Queue, "default"), options,
		!given.Unordered, given.RenamedFrom, given.FromBeginning, job})
	w.addQueue(job.Queue)
	return job
}

// define lets the program give the definition's options to the jobs that were enqueued without them.
func (w *Worker) define(job NewJob) {
	all := preparedJob{NewJob: &job, event: &Event{}}.fields()
	options := jobFields{RetryDelays: all.RetryDelays, TimeoutMs: all.TimeoutMs, TimeoutLimitMs: all.TimeoutLimitMs,
		OnWorkerDeath: all.OnWorkerDeath, MaxDeaths: all.MaxDeaths, Hooks: all.Hooks}
	if reflect.ValueOf(options).IsZero() {
		return
	} else if w.definitions == nil {
		w.definitions = map[string]jobFields{}
	}
	w.definitions[job.Name] = options
}

// UnroutedPolicy says what happens to an event that no subscriber and no route matches.
type UnroutedPolicy string

const (
	// HoldUnrouted keeps the event until a subscriber or a route matches it.
	HoldUnrouted UnroutedPolicy = "hold"
	// DiscardUnrouted lets it be purged like any handled event.
	DiscardUnrouted UnroutedPolicy = "discard"
	// FailUnrouted makes it a dead letter.
	FailUnrouted UnroutedPolicy = "fail"
)

// declarations has the fields of the frame hello that describe the worker's handlers.
type declarations struct {
	Schedules   []*scheduleRow `json:"schedules,omitempty"`
	Subscribers []*subscriber  `json:"subscribers,omitempty"`
	Retired     []string       `json:"retired,omitempty"`
	Jobs        []string       `json:"jobs,omitempty"`
	Messages    []string       `json:"messages,omitempty"`
	Unrouted    UnroutedPolicy `json:"unrouted,omitempty"`

	Definitions map[string]jobFields `json:"definitions,omitempty"`
}

// declarations leaves the handlers' names out of a large frame, because they only serve warnings.
func (w *Worker) declarations() *declarations {
	all := &declarations{Schedules: w.schedules, Subscribers: w.subscribers, Retired: w.retired, Unrouted: w.Unrouted,
		Definitions: w.definitions}
	for name := range w.jobs {
		all.Jobs = append(all.Jobs, name)
	}
	for name := range w.messages {
		if saga := strings.TrimSuffix(strings.TrimPrefix(name, "saga."), ".reply"); saga == name || w.sagas[saga] == nil {
			all.Messages = append(all.Messages, name)
		}
	}
	if encoded, _ := encodeJSON(all); len(encoded) > maxBytesWithNames {
		all.Jobs, all.Messages = nil, nil
	}
	return all
}
