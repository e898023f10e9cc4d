package postrider

import (
	"context"
	"errors"
	"fmt"
	"strings"
)

// Codec turns a payload into the bytes of an event, and back. An error of Decode makes the message a
// dead letter, unless it is that of Retry.
type Codec[P any] interface {
	ContentType() string
	Encode(payload P) ([]byte, error)
	Decode(body []byte) (P, error)
}

// EventOptions has the optional parts of an EventDefinition.
type EventOptions[P any] struct {
	// Codec is JSONCodec if it is nil.
	Codec Codec[P]
	// Aggregate returns the entity that the event belongs to.
	Aggregate func(payload P) Aggregate
}

// EventDefinition ties the type of an event to the type of its payload and to a codec. The code that
// emits the event and the code that receives it share one, so that the compiler checks both.
type EventDefinition[P any] struct {
	eventType string
	options   EventOptions[P]
}

// Message is an attempt together with its decoded payload.
type Message[P any] Job[P]

// MessageHandler is a Handler for messages whose payload has the type P.
type MessageHandler[P any] func(ctx context.Context, message *Message[P]) error

// DefineEvent returns the definition of an event. Like Define, it is meant for a variable of a
// package, and panics if the type is invalid, or if the default codec cannot carry the fields of P.
//
//	var OrderPlaced = postrider.DefineEvent[Order]("order.placed")
func DefineEvent[P any](eventType string, options ...EventOptions[P]) EventDefinition[P] {
	d, err := EventDefinition[P]{eventType: eventType}, checkNames("the type", eventType)
	if len(options) > 1 || strings.Contains(eventType, "*") {
		err = invalid("a definition has one type without *, and at most one EventOptions")
	} else if len(options) == 1 {
		d.options = options[0]
	}
	if d.options.Codec == nil {
		d.options.Codec, err = JSONCodec[P]{}, firstError(err, checkPayloadType[P]())
	}
	if err := firstError(err, checkNames("the codec's content type", d.options.Codec.ContentType())); err != nil {
		panic(fmt.Errorf("%w (in the definition of the event %q)", err, eventType))
	}
	return d
}

// Type returns the type of the event.
func (d EventDefinition[P]) Type() string { return d.eventType }

// New returns an event for Client.Emit, which also reports a payload that cannot be encoded. Set
// further options on the result.
func (d EventDefinition[P]) New(payload P) NewEvent {
	if d.eventType == "" {
		return NewEvent{err: invalid("an EventDefinition must come from DefineEvent")}
	}
	body, err := d.options.Codec.Encode(payload)
	event := NewEvent{Type: d.eventType, Payload: append([]byte{}, body...), ContentType: d.options.Codec.ContentType(), err: err}
	if err == nil && d.options.Aggregate != nil {
		event.Aggregate = d.options.Aggregate(payload)
	}
	return event
}

// NewMany returns one event for each payload, for Client.EmitMany.
func (d EventDefinition[P]) NewMany(payloads []P) []NewEvent {
	events := make([]NewEvent, len(payloads))
	for i, payload := range payloads {
		events[i] = d.New(payload)
	}
	return events
}

// Decode returns the payload of an event. It fails for an event of another type, and for a payload
// that does not fit. A handler that returns that error leaves its job or message to a newer worker,
// with the code invalid_payload.
func (d EventDefinition[P]) Decode(event *Event) (payload P, err error) {
	if event.Type != d.eventType || d.eventType == "" {
		return payload, unreadable("the event does not have the type " + d.eventType)
	}
	var chosen *outcome
	if payload, err = d.options.Codec.Decode(event.Body); err != nil && !errors.As(err, &chosen) {
		err = fmt.Errorf("%w: %v", unreadable("the codec has returned "+typeOfCause(err)), err)
	}
	return payload, err
}

// Handle registers the handler of the event's messages. It panics if the type already has one.
func (d EventDefinition[P]) Handle(worker *Worker, handler MessageHandler[P]) {
	if handler == nil || d.eventType == "" {
		panic("postrider: Handle needs a handler, and an EventDefinition that comes from DefineEvent")
	}
	worker.Message(d.eventType, recallableIfTransactional(handler, func(ctx context.Context, attempt *Attempt) error {
		payload, err := d.Decode(&attempt.Event)
		if err != nil {
			return err
		}
		return handler(ctx, &Message[P]{attempt, payload})
	}))
}

// MessageInbox is Client.Inbox for the handler of an EventDefinition.
//
//go:noinline
func MessageInbox[Tx, P any](client *Client[Tx],
	handler func(ctx context.Context, tx Tx, message *Message[P]) error) MessageHandler[P] {
	return func(ctx context.Context, message *Message[P]) error {
		return client.Inbox(func(ctx context.Context, tx Tx, _ *Attempt) error {
			return handler(ctx, tx, message)
		})(ctx, message.Attempt)
	}
}
