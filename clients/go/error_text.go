package postrider

import (
	"errors"
	"fmt"
	"strings"
)

const (
	maxCauses       = 100
	maxMessageBytes = 4 << 10
	maxStackBytes   = 16 << 10
)

// errorText describes a failure. It can quote the payload, so Postrider stores it and never logs it.
type errorText struct {
	Type    string `json:"type"`
	Message string `json:"message"`
	Stack   string `json:"stack"`
}

func errorTextOf(err error) *errorText {
	return &errorText{typeOfCause(err), shortened(fmt.Sprint(err), maxMessageBytes),
		shortened(describeError(err), maxStackBytes)}
}

// describeError returns the causes of an error, with the stack of a panic or of an error that prints one.
func describeError(err error) string {
	if panicked, ok := errors.AsType[*PanicError](err); ok {
		return fmt.Sprintf("%v\n\n%s", err, panicked.Stack)
	}
	text := fmt.Sprintf("%+v", err)
	for depth := 0; depth < maxCauses && errors.Unwrap(err) != nil; depth++ {
		err = errors.Unwrap(err)
		if message := fmt.Sprintf("%+v", err); !strings.Contains(text, message) {
			text += "\nCaused by: " + message
		}
	}
	return text
}

// shortened keeps both ends, since the first cause is at the end.
func shortened(text string, limit int) string {
	const gap = "\n[...]\n"
	if text = strings.ToValidUTF8(text, "?"); len(text) <= limit {
		return text
	}
	half := (limit - len(gap)) / 2
	return strings.ToValidUTF8(text[:half]+gap+text[len(text)-half:], "")
}
