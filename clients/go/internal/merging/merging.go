// Package merging lets the inbox and sagas ask the driver for pgx to send statements together with BEGIN
// and COMMIT. The request travels in the context, because an application may wrap a driver's InTransaction.
package merging

import (
	"context"
	"reflect"
)

// Request belongs to one call of a driver's InTransaction.
type Request struct {
	// Begin and Commit are strings of several statements, which replace BEGIN and COMMIT.
	Begin, Commit string
	// The driver sets these before it calls the body, to say which of the two strings it uses.
	HasBegun, Commits bool
	// IsOpen needs no round trip. It is set together with HasBegun.
	IsOpen func() bool
	// Send is set together with HasBegun. It runs statements in one round trip until one fails, and
	// returns how many have succeeded. If they are the last, it may add COMMIT.
	Send func(ctx context.Context, statements []Statement, areLast bool) (succeeded int, err error)
	// IsSingle says that the body has one statement. If the driver sets Query, it has begun nothing,
	// and the body must use that function.
	IsSingle bool
	Query    func(ctx context.Context, statement string, args ...any) ([][]string, error)
	// Err is what the driver has returned, which the application's wrapper may swallow.
	Err error

	body uintptr
}

// Statement has numbered placeholders.
type Statement struct {
	Text string
	Args []any
}

type key struct{}

// With returns the context for InTransaction.
func With(ctx context.Context, request *Request) context.Context {
	return context.WithValue(ctx, key{}, request)
}

// Bind names the body of the transaction for which ctx has a request, if it has one.
func Bind(ctx context.Context, body any) {
	if request, isThere := ctx.Value(key{}).(*Request); isThere {
		request.body = reflect.ValueOf(body).Pointer()
	}
}

// For returns the request, or nil. If the application has wrapped the body, there is none: its own
// statements, such as SET TRANSACTION, may have to be the first.
func For(ctx context.Context, body any) *Request {
	request, isThere := ctx.Value(key{}).(*Request)
	if !isThere || request.body != reflect.ValueOf(body).Pointer() {
		return nil
	}
	request.HasBegun, request.Commits, request.Query = false, false, nil
	return request
}
