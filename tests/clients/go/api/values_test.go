package api

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"postrider"
	"postrider/postridertest"
)

type valueCase struct {
	Name, Type, JSON       string
	Only                   []string
	Send, Arrives, Instant json.RawMessage
	Refused                *string
}

func (c valueCase) applies() bool { return c.Only == nil || slices.Contains(c.Only, "go") }

func exactly(text []byte) (value any) {
	decoder := json.NewDecoder(strings.NewReader(string(text)))
	decoder.UseNumber()
	_ = decoder.Decode(&value) // A comparison shows the error.
	return value
}

// build follows the notation of values.json.
func build(given any) any {
	if items, isList := given.([]any); isList {
		for i := range items {
			items[i] = build(items[i])
		}
	}
	fields, _ := given.(map[string]any)
	for name, argument := range fields {
		text := fmt.Sprint(argument)
		switch name {
		case "$integer":
			number, _ := strconv.ParseInt(text, 10, 64)
			return number
		case "$float":
			number, _ := strconv.ParseFloat(text, 64)
			return number
		case "$time":
			at, _ := time.Parse(time.RFC3339, text)
			return at
		case "$cut":
			return text + "😀"[:2]
		case "$cut_key":
			return map[string]int{text + "😀"[:2]: 1}
		case "$entries":
			pair := argument.([]any)[0].([]any)
			key, _ := pair[0].(json.Number).Int64()
			return map[int64]any{key: pair[1]}
		case "$function":
			return func() {}
		case "$opaque":
			return errors.New("hidden")
		case "$cycle":
			list := make([]any, 1)
			list[0] = list
			return list
		case "$record", "fields":
			return build(fields["fields"])
		}
		fields[name] = build(argument)
	}
	return given
}

func (c valueCase) check(t *testing.T, root string, stored []byte, err error) {
	t.Helper()
	if c.Refused == nil {
		equal(t, []any{c.Name, err, exactly(stored)}, []any{c.Name, nil, exactly(append([]byte(c.JSON), c.Instant...))})
	} else if !errors.Is(err, postrider.ErrInvalid) || !strings.Contains(err.Error(), ": "+root+*c.Refused) {
		t.Fatalf("%s: got %v, want a refusal of %s", c.Name, err, root+*c.Refused)
	}
}

type (
	meeting struct {
		At time.Time `json:"at"`
	}
	patch struct {
		Name  *string `json:"name,omitempty"`
		Email *string `json:"email,omitempty"`
	}
	refund struct {
		Order int `json:"order"`
	}
)

func TestTheTableOfValues(t *testing.T) {
	var table struct {
		Untyped, Typed, Stored []valueCase
		Results                []struct {
			Status, Code string
			Dropped      bool
		}
	}
	readTable(t, "values.json", &table)
	db := open(t)
	tx := db.begin()
	for i, row := range table.Untyped {
		if !row.applies() {
			continue
		}
		value, worker := build(exactly(row.Send)), quietWorker()
		_, err := db.client.Emit(ctx, tx, postrider.NewEvent{Type: "a", Payload: value})
		stored := column(t, tx, "SELECT payload FROM "+db.tables+"outbox_events ORDER BY seq DESC LIMIT 1")
		row.check(t, "payload", []byte(stored[0]), err)
		worker.Job("a", func(_ context.Context, job *postrider.Attempt) error { return job.SetResult(value) })
		run := postridertest.Call(t, worker, postrider.NewJob{Name: "a"})
		row.check(t, "result", run.Result, run.Err)
		id, err := db.client.StartSaga(ctx, tx, postrider.NewSaga{SagaRef: postrider.SagaRef{Name: "a", Key: fmt.Sprint(i)}, Input: value})
		stored = column(t, tx, "SELECT saga_data FROM "+db.tables+"saga_instances WHERE saga_key = '"+fmt.Sprint(i)+"'")
		equal(t, id == "", err != nil)
		row.check(t, "value", []byte(strings.Join(stored, "")), err)
	}
	for _, row := range table.Typed {
		fields, _ := build(exactly(row.Send)).(map[string]any)
		if name, _ := fields["name"].(string); row.applies() && row.Type == "Patch" {
			body, err := postrider.JSONCodec[patch]{}.Encode(patch{Name: &name})
			row.check(t, "payload", body, err)
		} else if row.applies() {
			body, err := postrider.JSONCodec[meeting]{}.Encode(meeting{fields["at"].(time.Time)})
			row.check(t, "payload", body, err)
		}
	}
	for _, row := range table.Stored {
		fields, _ := build(exactly(row.Arrives)).(map[string]any)
		if row.applies() && row.Type == "Meeting" {
			got, err := postrider.JSONCodec[meeting]{}.Decode([]byte(row.JSON))
			equal(t, []any{got.At.UTC(), err}, []any{fields["at"], nil})
		} else if row.applies() {
			got, err := postrider.JSONCodec[refund]{}.Decode([]byte(row.JSON))
			equal(t, []any{fmt.Sprint(got.Order), err}, []any{fmt.Sprint(fields["order"]), nil})
		}
	}
	for _, row := range table.Results {
		id := db.enqueue(tx, postrider.NewJob{Name: "a"})
		_, err := tx.Exec(fmt.Sprintf("UPDATE %soutbox_deliveries SET finished_at = available_at, failure_code = '%s',"+
			" status = '%s' WHERE id = '%s'", db.tables, row.Code, row.Status, id))
		is(t, err, nil)
		job := db.job(tx, id)
		isRefused := errors.Is(job.DecodeResult(new(any)), postrider.ErrResultNotStored)
		equal(t, []any{row, job.ResultDropped, isRefused}, []any{row, row.Dropped, row.Dropped})
	}
}

type (
	oneWay struct{ cents int }
	price  struct{ Cents int }
	euros  int
)

func (o oneWay) MarshalJSON() ([]byte, error) { return json.Marshal(price{o.cents}) }

func (e euros) MarshalJSON() ([]byte, error) { return json.Marshal(int(e) * 100) }

func (p *price) Validate() error {
	p.Cents *= 100
	return nil
}

func refusalOf[P any](payload P) string {
	_, err := postrider.JSONCodec[P]{}.Encode(payload)
	return fmt.Sprint(errors.Is(err, postrider.ErrInvalid), err)
}

func TestAValueThatWouldNotArriveIsRefused(t *testing.T) {
	type cached struct {
		ID    int
		total int
	}
	for want, got := range map[string]string{
		"would arrive empty":     refusalOf[any](struct{ total int }{2}),
		"as another value":       refusalOf([]euros{5}),
		"false <nil>":            refusalOf([]any{cached{1, 2}, big.NewInt(5)}),
		"pass a pointer":         refusalOf[any](struct{ Total big.Int }{*big.NewInt(5)}),
		"matching UnmarshalJSON": refusalOf(oneWay{5}),
		"could not read":         refusalOf(struct{ Kind fmt.Stringer }{time.Second}),
	} {
		equal(t, []any{got, strings.Contains(got, want)}, []any{got, true})
	}
}

type (
	booking struct {
		time.Time
		Room string
	}
	nullTime struct {
		time.Time
		Valid bool
	}
	labelledTime booking
)

func (l labelledTime) MarshalJSON() ([]byte, error) { return json.Marshal(l.Room + l.String()) }

func TestAnEmbeddedTypeMustNotHideTheFieldsBesideIt(t *testing.T) {
	now := time.Now()
	for _, got := range []string{refusalOf(booking{now, "A"}), refusalOf[any]([]*booking{{now, "A"}})} {
		equal(t, []any{got, strings.Contains(got, ".Room would be dropped")}, []any{got, true})
	}
	equal(t, refusalOf([]any{booking{Time: now}, nullTime{now, true}, labelledTime{now, "A"}}), "false <nil>")
}

func TestAValidatorThatConvertsRunsOnceOnWhatArrives(t *testing.T) {
	worker, charge := quietWorker(), postrider.Define[*price]("charge")
	charge.Handle(worker, func(_ context.Context, job *postrider.Job[*price]) error { return job.SetResult(job.Payload.Cents) })
	equal(t, string(postridertest.Call(t, worker, charge.New(&price{5})).Result), "500")
}

func TestAnEventRoundsNoIntegerAndKeepsFloatsForTheRest(t *testing.T) {
	var got map[string]any
	is(t, (&postrider.Event{Body: []byte(`{"id":9007199254740993,"a":[{"n":1}],"b":1e20}`)}).Decode(&got), nil)
	equal(t, got, map[string]any{"id": json.Number("9007199254740993"), "a": []any{map[string]any{"n": 1.0}}, "b": 1e20})
}

// reversing stands for a codec that encrypts.
type reversing struct{ postrider.JSONCodec[mail] }

func (reversing) ContentType() string { return "application/x-reversed" }

func (r reversing) Encode(payload mail) ([]byte, error) {
	body, err := r.JSONCodec.Encode(payload)
	slices.Reverse(body)
	return body, err
}

func (r reversing) Decode(body []byte) (mail, error) {
	if failure := map[string]error{"down": postrider.Retry("key_service", "", 0), "": errors.New(secret)}[string(body)]; failure != nil {
		return mail{}, failure
	}
	body = slices.Clone(body)
	slices.Reverse(body)
	return r.JSONCodec.Decode(body)
}

func TestAnEventsDefinitionWritesItWithItsCodecAndReadsItBack(t *testing.T) {
	plain := postrider.DefineEvent[mail]("mail.plain")
	sealed := postrider.DefineEvent("mail.sealed", postrider.EventOptions[mail]{Codec: reversing{},
		Aggregate: func(m mail) postrider.Aggregate { return postrider.Aggregate{Type: "user", ID: m.To} }})
	db, ada := open(t), mail{To: "ada"}
	tx := db.begin()
	events := postridertest.RequireEvents(t, db.client, tx, []string{"mail.plain", "mail.sealed"}, func() {
		_, err := db.client.Emit(ctx, tx, sealed.New(mail{}))
		is(t, err, postrider.ErrInvalid)
		_, err = db.client.EmitMany(ctx, tx, append(plain.NewMany([]mail{ada}), sealed.New(ada)))
		is(t, err, nil)
	})
	equal(t, []string{string(events[0].Body), string(events[1].Body), events[1].ContentType, events[1].Aggregate.ID},
		[]string{`{"to":"ada"}`, `}"ada":"ot"{`, "application/x-reversed", "ada"})
	got, err := sealed.Decode(&events[1])
	equal(t, []any{got, err}, []any{ada, nil})
	_, err = sealed.Decode(&events[0])
	is(t, err, postrider.ErrInvalid)
	for body, want := range map[string]string{"down": "retrykey_service", "": "failinvalid_payload", "}{": "failinvalid_payload"} {
		_, err = sealed.Decode(&postrider.Event{Type: sealed.Type(), Body: []byte(body)})
		outcome, code := new(postrider.Attempt).OutcomeOf(err)
		equal(t, string(outcome)+code, want)
	}
}
