package postrider

import (
	"bytes"
	"context"
	"errors"
	"log"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// This file registers the subscribers that the process declares, when it migrates or first writes an event.
// docs/internals/clients.md explains why a write waits for the program, and what it does on SQLite.

const (
	registrationWait       = 5 * time.Second
	sqliteRegistrationWait = time.Second
	readerPause            = 5 * time.Second
)

type tableNames struct{ schema, prefix string }

// declarer is a worker with subscribers that has neither started nor called Subscribe.
type declarer struct {
	worker *Worker
	// registration is nil until the process has tried to register the worker's present subscribers.
	registration *registration
}

// registration is one run of `postrider route subscribe`.
type registration struct {
	ended     chan struct{}
	waitUntil time.Time
}

// declared also guards the fields subscribers and retired of its workers.
var declared struct {
	sync.Mutex
	all            []*declarer
	migratedStores map[tableNames]string
	// version counts the declarations, so that a write can see without the lock that there is no new one.
	version atomic.Int64
}

func (w *Worker) addSubscriber(added *subscriber) {
	declared.Lock()
	defer declared.Unlock()
	w.subscribers = append(w.subscribers, added)
	declared.all = append(slices.DeleteFunc(declared.all, w.isDeclarer), &declarer{worker: w})
	declared.version.Add(1)
}

func (w *Worker) isDeclarer(each *declarer) bool { return each.worker == w }

// markRegistered keeps later migrations and writes from registering the worker's subscribers.
func (w *Worker) markRegistered() {
	declared.Lock()
	defer declared.Unlock()
	declared.all = slices.DeleteFunc(declared.all, w.isDeclarer)
}

// declarersOf needs the lock.
func declarersOf(names tableNames) []*declarer {
	return slices.DeleteFunc(slices.Clone(declared.all), func(each *declarer) bool {
		return each.worker.ManualSubscribe || tableNames{each.worker.Schema, each.worker.Prefix} != names
	})
}

// subscribersByStore needs the lock. Of two subscribers with one name, it keeps the later one.
func subscribersByStore(declarers []*declarer, defaultStore string) map[string][]*subscriber {
	byStore := map[string][]*subscriber{}
	for _, each := range declarers {
		store := orDefault(each.worker.Store, defaultStore)
		for _, added := range each.worker.subscribed() {
			hasItsName := func(other *subscriber) bool { return other.Job == added.Job }
			byStore[store] = append(slices.DeleteFunc(byStore[store], hasItsName), added)
		}
	}
	return byStore
}

// registerAfterMigrate only warns for a worker with a Store of its own, whose database may be another one.
func registerAfterMigrate(ctx context.Context, names tableNames, store string) error {
	declared.Lock()
	if declared.migratedStores == nil {
		declared.migratedStores = map[tableNames]string{}
	}
	declared.migratedStores[names] = store
	declarers := declarersOf(names)
	byStore := subscribersByStore(declarers, store)
	declared.Unlock()
	for own, subscribers := range byStore {
		if own != store {
			registerOrWarn(ctx, names, own, subscribers)
		} else if err := registerSubscribers(ctx, names, store, subscribers, nil, nil); err != nil {
			return err
		}
	}
	ended := &registration{ended: make(chan struct{})}
	close(ended.ended)
	declared.Lock()
	defer declared.Unlock()
	for _, each := range declarers {
		each.registration = ended
	}
	return nil
}

// registerAfterWrite does nothing in a test, whose transaction may never commit.
func (c *Client[Tx]) registerAfterWrite(sql *statements) {
	version := declared.version.Load()
	if sql.err != nil || c.registeredVersion.Load() == version || testing.Testing() {
		return
	}
	file, wait := "", registrationWait
	if sql.dialect == SQLite {
		file, wait = sql.queryRow("SELECT file FROM pragma_database_list WHERE name = 'main'")[0], sqliteRegistrationWait
	}
	haveEnded := true
	if sql.dialect != SQLite || file != "" { // No other process can read a database in memory.
		for _, each := range startRegistrations(tableNames{c.Schema, c.Prefix}, file, wait) {
			haveEnded = each.wait(sql.ctx) && haveEnded
		}
	}
	if haveEnded && sql.err == nil {
		c.registeredVersion.Store(version)
	} else if sql.dialect == SQLite {
		// The program may need the caller's write lock. No relay must read the event before it gets that.
		until, value := sql.time(&due{delay: readerPause})
		sql.exec("UPDATE @outbox_partitions SET owner = '@registration', token = token + 1, signed_token = token + 1,"+
			" leased_until = "+until+" WHERE owner IS NOT NULL", value)
	}
}

// startRegistrations also returns those that other writes have started.
func startRegistrations(names tableNames, sqliteFile string, wait time.Duration) (all []*registration) {
	declared.Lock()
	defer declared.Unlock()
	started := &registration{make(chan struct{}), time.Now().Add(wait)}
	var unregistered []*declarer
	for _, each := range declarersOf(names) {
		if each.registration == nil {
			each.registration, unregistered = started, append(unregistered, each)
		}
		all = append(all, each.registration)
	}
	if len(unregistered) == 0 {
		return all
	}
	store := declared.migratedStores[names]
	if sqliteFile != "" {
		store = "sqlite:" + sqliteFile
	}
	byStore := subscribersByStore(unregistered, store)
	go func() {
		defer close(started.ended)
		for store, subscribers := range byStore {
			registerOrWarn(context.Background(), names, store, subscribers)
		}
	}()
	return all
}

// wait tells whether the program has ended.
func (r *registration) wait(ctx context.Context) bool {
	select {
	case <-r.ended:
	case <-time.After(time.Until(r.waitUntil)):
	case <-ctx.Done():
	}
	select {
	case <-r.ended:
		return true
	default:
		return false
	}
}

func registerOrWarn(ctx context.Context, names tableNames, store string, subscribers []*subscriber) {
	var message bytes.Buffer
	err := registerSubscribers(ctx, names, store, subscribers, nil, &message)
	if err == nil {
		return
	} else if message.Len() > 0 {
		err = errors.New(strings.Join(strings.Fields(message.String()), " "))
	}
	log.Print("postrider: this process's subscribers are not registered, so a new one can miss events until a worker "+
		"starts. If your deployment registers them, set Worker.ManualSubscribe here. The reason: ", err)
}

// registerSubscribers leaves the program's messages on standard error, unless it gets a buffer for them.
func registerSubscribers(ctx context.Context, names tableNames, store string, subscribers []*subscriber, args []string,
	messages *bytes.Buffer) error {
	command, err := programCommand(ctx, append([]string{"route subscribe"}, args...), names.schema, names.prefix, store)
	if err != nil {
		return err
	}
	input, _ := encodeJSON(declarations{Subscribers: subscribers}) // It cannot fail for these fields.
	command.Stdin = bytes.NewReader(input)
	if messages != nil {
		command.Stderr = messages
	}
	return programError("route subscribe", command.Run())
}
