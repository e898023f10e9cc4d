package postrider

import (
	"context"
	"crypto/sha256"
	"fmt"
	"reflect"
	"regexp"
	"strings"
)

// This file has the inputs of steps, with which a replay notices that a name stands for another step.

// TransactionWith is Transaction with an input. That is stored, and given to the action and to the
// undo, so that neither needs the variables of the saga's function.
func TransactionWith[Tx, In, T any](saga *Saga[Tx], name string, input In,
	action func(ctx context.Context, tx Tx, input In) (T, error),
	undo func(ctx context.Context, tx Tx, input In, result T) error, options ...StepOptions) (T, error) {
	code := &userCode{input: encoderOf(input)}
	return transactionOf(saga, name, code, actionWith(code, action), undoWith(code, undo), options)
}

// StepWith is Step with an input. See TransactionWith.
func StepWith[Tx, In, T any](saga *Saga[Tx], name string, input In,
	action func(ctx context.Context, key string, input In) (T, error),
	undo func(ctx context.Context, key string, input In, result *T) error, options ...StepOptions) (T, error) {
	code := &userCode{input: encoderOf(input)}
	return stepOf(saga, name, code, actionWith(code, action), undoWith(code, undo), options)
}

func encoderOf[In any](input In) func() (string, error) {
	return func() (string, error) {
		encoded, err := encodeSagaValue("a step's input", input)
		if err != nil {
			return "", err
		}
		_, err = readBack("step's input", input, []byte(encoded))
		return encoded, err
	}
}

// actionWith decodes the input for each call, so that an action which changes it changes nothing for the undo.
func actionWith[Given, In, T any](code *userCode, action func(context.Context, Given, In) (T, error)) func(context.Context, Given) (T, error) {
	if action == nil {
		return nil
	}
	return func(ctx context.Context, given Given) (none T, err error) {
		var input In
		if err := decodeExactly(code.storedInput, &input); err != nil {
			return none, err
		}
		return action(ctx, given, input)
	}
}

func undoWith[Given, In, T any](code *userCode, undo func(context.Context, Given, In, T) error) func(context.Context, Given, T) error {
	if undo == nil {
		return nil
	}
	return func(ctx context.Context, given Given, result T) error {
		var input In
		if err := decodeExactly(code.storedInput, &input); err != nil {
			return err
		}
		return undo(ctx, given, input, result)
	}
}

var numbersInName = regexp.MustCompile("[0-9]+")

func (u *userCode) compareInput(stored string) error {
	given, err := u.input()
	if err != nil {
		return u.turn.misused("A step has an invalid input.", err)
	} else if stored == "" && !u.turn.hasRoomFor(given) {
		return stuck("limit_exceeded", u.name, "The inputs of a saga's steps can have 16 MiB. Pass IDs instead.")
	}
	u.storedInput = given
	loop := numbersInName.ReplaceAllString(u.name, "") + " "
	if stored == "" {
		return u.refuseDisplaced(nil, []string{loop + given})
	} else if stored == given {
		return nil
	}
	var before, now any
	if firstError(decodeExactly(stored, &before), decodeExactly(given, &now)) != nil || !isSameInput(before, now) {
		return otherInput(u.name)
	}
	whole, err := encodeJSON(filledInput(before, now))
	u.storedInput = string(whole)
	return firstError(err, u.refuseDisplaced([]string{loop + stored}, []string{loop + given}))
}

// filledInput adds the fields that a stored input lacks, in place. isSameInput must hold.
func filledInput(stored, given any) any {
	switch now := given.(type) {
	case map[string]any:
		before, _ := stored.(map[string]any)
		for name, value := range now {
			if old, isCommon := before[name]; isCommon {
				value = filledInput(old, value)
			}
			before[name] = value
		}
	case []any:
		before, _ := stored.([]any)
		for i := range before {
			before[i] = filledInput(before[i], now[i])
		}
	}
	return stored
}

// isSameInput compares parsed JSON. A deployment may add fields to an object, or remove some.
func isSameInput(stored, given any) bool {
	switch before := stored.(type) {
	case map[string]any:
		now, isObject := given.(map[string]any)
		common := 0
		for name, value := range before {
			if other, isCommon := now[name]; isCommon && !isSameInput(value, other) {
				return false
			} else if isCommon {
				common++
			}
		}
		return isObject && isOneOf(common, len(before), len(now))
	case []any:
		now, isSame := given.([]any)
		isSame = isSame && len(now) == len(before)
		for i := 0; isSame && i < len(now); i++ {
			isSame = isSameInput(before[i], now[i])
		}
		return isSame
	}
	return reflect.DeepEqual(stored, given)
}

func otherInput(step string) error {
	return stuck("definition_changed", step, "The step's name stands for another input than when it was stored."+
		" In a loop, name each step by its item's key, and give the items an order.")
}

func (t *sagaTurn) hasRoomFor(input string) bool { return t.inputBytes+len(input) <= maxJournalBytes }

// refuseDisplaced lets a deployment change a command or a child's input. But none may turn up again under
// another name.
func (s *sagaStep) refuseDisplaced(stored, given []string) error {
	for i, now := range given {
		if i < len(stored) && stored[i] == now {
			continue
		} else if s.turn.displaced[now] {
			return otherInput(s.name)
		} else if i < len(stored) {
			s.turn.displaced[stored[i]] = true
		}
	}
	return nil
}

// sharesAnID reports whether this call and a stored one are X and X/undo. The undo of the first has the id
// that the command of the second would have.
func (c *callStep) sharesAnID() bool {
	shorter, longer := c.turn.entries[strings.TrimSuffix(c.name, "/undo")], c.turn.entries[c.name+"/undo"]
	return shorter.Kind == "call" && shorter.Undo != "" || longer.Kind == "call" && c.hasUndo
}

func (c *callStep) compareInput(stored string) error {
	if _, isStored := c.turn.entries[c.name]; !isStored && c.sharesAnID() {
		return stuck("handler_failed", c.name, "The names of two calls differ only by /undo, so one would get the other's reply. Rename the later one.")
	}
	var before []string
	if c.storedInput = stored; stored != "" {
		before = []string{c.command.Type + " " + stored}
	}
	return c.refuseDisplaced(before, []string{c.command.Type + " " + c.payload})
}

// compareInput keeps only a hash of each input, because the children have theirs.
func (c *childrenStep) compareInput(stored string) (err error) {
	if c.count > maxSagaChildren || stored == "" && !c.isNew() {
		return nil
	}
	var before []string
	hashes := make([]string, c.count)
	c.inputs = make([]string, c.count)
	for i := range hashes {
		if c.inputs[i], err = c.input(i, c.isNew()); err != nil {
			return c.turn.misused("The input of a child saga is invalid.", err)
		}
		hash := sha256.Sum256([]byte(c.saga + " " + c.inputs[i]))
		hashes[i] = fmt.Sprintf("%x", hash[:8])
	}
	text, err := encodeJSON(hashes)
	if c.isNew() && c.turn.hasRoomFor(string(text)) {
		c.storedInput = string(text)
	}
	return firstError(err, decodeExactly(orDefault(stored, "[]"), &before), c.refuseDisplaced(before, hashes))
}
