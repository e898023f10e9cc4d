package postrider

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// This file has the names, IDs and stored values of docs/internals/saga-journal.md. Results stay
// JSON text inside of the engine, so that no number loses digits.

const (
	maxSagaSteps        = 5000
	maxSagaChildren     = 10_000
	maxSagaValueBytes   = 1 << 20
	maxChildResultBytes = 4 << 20
	maxJournalBytes     = 16 << 20

	stepRows, signalRows, replyRows = "local/step/", "local/signal/", "local/reply/"
	resultRow, cancelRow, undoRow   = "local/result", "local/cancel", "local/undo"
	errorRows, inputRows            = "local/error/", "local/input/"
	refusalRows, failureRows        = "local/refusal/", "local/failure/"
	childrenRows                    = "local/children/"

	storeMarkerRow = stepRows + "@patch/postrider-0.4.0"
	plainMarkerRow = stepRows + "@patch/postrider-0.5.0"
	rerunMarker    = "@patch/postrider-0.7.0"

	deadlineTimer = -1

	noTimer time.Duration = -1
)

var sagaPattern = regexp.MustCompile(`^[a-zA-Z0-9_.-]{1,59}$`)

// SagaState is the state of a saga.
type SagaState string

// A saga has finished in the last four states.
const (
	SagaRunning       SagaState = "running"
	SagaWaiting       SagaState = "waiting"
	SagaCompensating  SagaState = "compensating"
	SagaUndoFailed    SagaState = "undo_failed"
	SagaNeedsDecision SagaState = "needs_decision"
	SagaNeedsVersion  SagaState = "needs_version"
	SagaCompleted     SagaState = "completed"
	SagaCompensated   SagaState = "compensated"
	SagaCancelled     SagaState = "cancelled"
	SagaAbandoned     SagaState = "abandoned"
)

func (s SagaState) isFinished() bool {
	return isOneOf(s, SagaCompleted, SagaCompensated, SagaCancelled, SagaAbandoned)
}

type sagaInstance struct {
	id, saga, key, parentID  string
	state                    SagaState
	failureCode, stuckReason string
	version                  int
	rowVersion               int64
	progress                 sagaProgress
	input                    string
	store                    string // is the identity in the saga's keys, if any. Only a turn reads it.
	hasPlainSteps            bool   // is true if commands have that identity in a header of its own.
}

// qualify returns the step's name outside of this store.
func (i *sagaInstance) qualify(step string) string {
	if i.store == "" {
		return step
	}
	return step + "@" + i.store
}

// stepCount leaves out the marker of the store, which Entries counts.
func (i *sagaInstance) stepCount() int {
	if i.store == "" || i.progress.Entries == 0 {
		return i.progress.Entries
	}
	return i.progress.Entries - 1
}

// isUntouched is true until a worker has written to the saga.
func (i *sagaInstance) isUntouched() bool {
	return i.version == 0 || i.progress.HistorySize == 0
}

// sagaProgress can be copied, because Wait, Stuck and UnknownFields are replaced and never changed.
type sagaProgress struct {
	HistorySize int        `json:"history_size"`
	TurnedBack  bool       `json:"turned_back"`
	Cancelled   bool       `json:"cancelled"`
	Queue       string     `json:"queue"`
	Entries     int        `json:"entries"`
	Pivot       bool       `json:"pivot,omitempty"`
	DeadlineMs  int64      `json:"deadline_ms,omitempty"`
	Overdue     bool       `json:"overdue"`
	Announce    bool       `json:"announce,omitempty"`
	Erased      bool       `json:"erased,omitempty"`
	Cause       string     `json:"cause,omitempty"`
	Wait        *sagaWait  `json:"wait,omitempty"`
	Stuck       *stuckMark `json:"stuck,omitempty"`
	// UnknownFields counts what the function did not know at its first reading of a value, by the step's position.
	UnknownFields map[string]int `json:"unknown_fields,omitempty"`

	stored string // supplies the fields that this client does not know
}

const initialProgress = `{"steps":[],"timers":[],"last_generation":0,"overdue":false,"parked":"","held":[],"locks":[],` +
	`"parent_undoes":false}`

type sagaWait struct {
	Step    string   `json:"step"`
	For     string   `json:"for"`
	Undo    bool     `json:"undo,omitempty"`
	Timer   int64    `json:"timer,omitempty"`
	Signals []string `json:"signals,omitempty"`
	Command string   `json:"command,omitempty"`
	Child   string   `json:"child,omitempty"`
}

type stuckMark struct {
	Step  string `json:"step"`
	Turns int    `json:"turns"`
	Timer int64  `json:"timer,omitempty"`
}

// stepEntry is the row of a step.
type stepEntry struct {
	N        int    `json:"n"`
	Kind     string `json:"kind"`
	Status   string `json:"status"`
	Code     string `json:"code"`
	Undo     string `json:"undo"`
	Attempts int    `json:"attempts"`
	Round    int    `json:"round"`
	Skipped  bool   `json:"skipped,omitempty"`
	Saga     string `json:"saga,omitempty"`
	Children int    `json:"children,omitempty"`
	Repeated bool   `json:"repeated,omitempty"`
	Lost     int    `json:"lost,omitempty"`

	name, result string
}

func (e stepEntry) state() string {
	switch {
	case e.Undo == "done":
		return "undone"
	case isOneOf(e.Status, "started", "unfinished"):
		return "open"
	case e.Status == "refused":
		return "refused"
	}
	return "done"
}

// stepFailure is the error with which an action was given up.
type stepFailure struct {
	Type    string `json:"type"`
	Message string `json:"message"`
}

type journalRow struct{ step, state, code, reply string }

type historyLine struct{ what, step, note string }

type sagaReply struct {
	isOK          bool
	code, payload string
}

// parseReply returns nil for a reply that cannot be used.
func parseReply(headers map[string]string, body []byte) *sagaReply {
	payload := orDefault(string(body), "{}")
	if headers["saga-answer"] == "refused" {
		return &sagaReply{false, cleanCode(headers["saga-code"]), "null"}
	} else if headers["saga-answer"] != "ok" || len(body) > maxSagaValueBytes || !utf8.Valid(body) || !json.Valid([]byte(payload)) {
		return nil
	}
	return &sagaReply{true, "", payload}
}

func derive(first, second, third string) string {
	id := sha256.Sum256([]byte(first + "/" + second + "/" + third))
	id[6], id[8] = id[6]&0x0f|0x80, id[8]&0x3f|0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", id[:4], id[4:6], id[6:8], id[8:10], id[10:16])
}

func sagaID(name, key string) string { return derive("saga", name, key) }

func childKey(parentID, step string, index int) string {
	return parentID + "/" + step + "/" + strconv.Itoa(index)
}

func childIDs(parentID string, entry stepEntry) []string {
	ids := make([]string, entry.Children)
	for i := range ids {
		ids[i] = sagaID(entry.Saga, childKey(parentID, entry.name, i))
	}
	return ids
}

func checkSagaNames(name, queue string) error {
	if !sagaPattern.MatchString(name) {
		return invalid("a saga's name must have 1 to 59 letters, digits, _, . or -")
	} else if queue != "" && !queuePattern.MatchString(queue) {
		return invalid("Queue must have 1 to 64 lower-case letters, digits, _, . or -")
	}
	return nil
}

func checkShortName(what, name string) error {
	if len(name) > 200 || checkNames(what, name) != nil {
		return invalid(what + " must have 1 to 200 bytes of UTF-8 and no control characters")
	}
	return nil
}

func encodeSagaValue(what string, value any) (string, error) {
	if value == nil {
		return "null", nil
	}
	encoded, err := encodeValue("value", value)
	if len(encoded) > maxSagaValueBytes {
		return "", invalid(what + " can have at most 1 MiB of JSON; store it elsewhere, and pass its ID")
	}
	return string(encoded), err
}

// decodeExactly gives an interface a json.Number, because a float64 would round a long number.
func decodeExactly(text string, target any) error {
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	return decoder.Decode(target)
}

// cleanCode makes a reason fit a column and a header.
func cleanCode(code string) string {
	code = strings.Map(func(r rune) rune {
		if r < ' ' || r == 0x7f {
			return ' '
		}
		return r
	}, code)
	if len(code) > 200 {
		code = strings.ToValidUTF8(code[:200], "")
	}
	return orDefault(code, "refused")
}

// typeOfCause describes an error without its message, which can quote data.
func typeOfCause(err error) string {
	for depth := 0; depth < maxCauses && errors.Unwrap(err) != nil; depth++ {
		err = errors.Unwrap(err)
	}
	if _, hasPanicked := err.(*PanicError); hasPanicked {
		return "panic"
	}
	return fmt.Sprintf("%T", err)
}

func isOneOf[T comparable](value T, candidates ...T) bool {
	return slices.Contains(candidates, value)
}

func firstError(errs ...error) error {
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return nil
}
