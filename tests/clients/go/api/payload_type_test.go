package api

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"postrider"
	"postrider/postridertest"
)

func panicOf(body func()) (text string) {
	defer func() {
		if value := recover(); value != nil {
			text = fmt.Sprint(value)
		}
	}()
	body()
	return ""
}

func checkDefinitions[T any](t *testing.T, dropped string) {
	t.Helper()
	for _, text := range []string{panicOf(func() { postrider.Define[T]("a") }),
		panicOf(func() { postrider.DefineSaga[T, int]("a") }), panicOf(func() { postrider.DefineSaga[int, T]("a") })} {
		if (text == "") != (dropped == "") || text != "" && !strings.Contains(text, "drop the field "+dropped+" ") {
			t.Errorf("got the panic %q, want one about the field %q", text, dropped)
		}
	}
}

func TestATypeWhoseFieldsJSONWouldDropIsRefused(t *testing.T) {
	type money struct{ cents int }
	type user struct{ ID int }
	type order struct{ ID int }
	type tree struct {
		*tree
		sync.Mutex
		money
		Children []tree
		At       *time.Time
		Local    money `json:"-"`
	}
	checkDefinitions[money](t, "cents")
	checkDefinitions[struct{ Prices map[string][]*money }](t, "cents")
	checkDefinitions[struct {
		user
		*order
	}](t, "ID")
	checkDefinitions[struct {
		user
		order
		ID string
	}](t, "")
	checkDefinitions[struct {
		user `json:"user"`
		order
	}](t, "")
	checkDefinitions[tree](t, "")
	checkDefinitions[struct{}](t, "")
	checkDefinitions[any](t, "")
}

func TestALongNumberInAnInterfaceKeepsItsDigits(t *testing.T) {
	worker, echo := quietWorker(), postrider.Define[map[string]any]("echo")
	echo.Handle(worker, func(_ context.Context, job *postrider.Job[map[string]any]) error {
		return job.SetResult(job.Payload["id"])
	})
	run := postridertest.Call(t, worker, echo.New(map[string]any{"id": int64(1<<53 + 1)}))
	var result any
	is(t, (&postrider.JobInfo{Result: run.Result}).DecodeResult(&result), nil)
	equal(t, result, json.Number("9007199254740993"))
}
