package postrider

import (
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"net"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// hiddenTables is the text of the error that a statement raises on purpose.
const hiddenTables = "The search path has two sets of Postrider tables"

// unknownOption begins the error of Postrider's functions for a job's option that their schema does not have.
const unknownOption = "There is no option "

// These are for errors without a code: those of SQLite, of a driver itself, and those that were flattened to a string.
var (
	flattenedCode   = regexp.MustCompile(`\b(?:SQLSTATE[ =]|Error )(\w{4,5})\b`)
	missingPattern  = regexp.MustCompile(`\b(no such (table|column)|has no column)\b`)
	conflictPattern = regexp.MustCompile(`\bdatabase is locked\b`)
	outagePattern   = regexp.MustCompile(`\bconn closed\b|\binvalid connection$`)
)

// codeOf returns the SQLSTATE or MySQL's number of the first error in the tree that has one, or "". The
// drivers are no dependencies, so it knows their errors by their methods and fields.
func codeOf(err error) string {
	if value := reflect.Indirect(reflect.ValueOf(err)); value.Kind() == reflect.Struct {
		if number := value.FieldByName("Number"); number.CanUint() { // go-sql-driver/mysql
			return strconv.FormatUint(number.Uint(), 10)
		}
	}
	switch err := err.(type) {
	case interface{ SQLState() string }: // pgx and lib/pq
		return err.SQLState()
	case interface{ Field(byte) string }: // Bun and go-pg
		return err.Field('C')
	case interface{ Unwrap() error }:
		return codeOf(err.Unwrap())
	case interface{ Unwrap() []error }:
		for _, each := range err.Unwrap() {
			if code := codeOf(each); code != "" {
				return code
			}
		}
	}
	return ""
}

func hasCode(err error, codes []string) bool { return slices.Contains(codes, codeOf(err)) }

// errorMatches is like hasCode, but reads the text of an error without a code. The pattern can be nil.
func errorMatches(err error, codes []string, pattern *regexp.Regexp) bool {
	if err == nil || codeOf(err) != "" {
		return hasCode(err, codes)
	}
	found := flattenedCode.FindStringSubmatch(err.Error())
	return found != nil && slices.Contains(codes, found[1]) || pattern != nil && pattern.MatchString(err.Error())
}

// causedError is one of this package's errors that also wraps the driver's.
type causedError struct {
	kind, cause error
	advice      string
}

func (e *causedError) Error() string        { return fmt.Sprintf("%v; %s: %v", e.kind, e.advice, e.cause) }
func (e *causedError) Is(target error) bool { return target == e.kind }
func (e *causedError) Unwrap() error        { return e.cause }

func isDenied(err error) bool {
	return errorMatches(err, deniedOnMysqlCodes, nil)
}

// explained returns ErrSchemaOutdated if the statement has failed for lack of a table, a function or an
// option, and otherwise err.
func explained(err error) error {
	if err == nil {
		return nil
	}
	text := err.Error()
	if strings.Contains(text, `"`+hiddenTables+`"`) {
		return fmt.Errorf("postrider: this write could go where no worker looks, so set Client.Schema to the "+
			"worker's schema, such as public: %w", err)
	}
	if errorMatches(err, missingObjectCodes, missingPattern) || strings.Contains(text, unknownOption) {
		return &causedError{ErrSchemaOutdated, err, "run `postrider migrate`, or check Schema and Prefix; " +
			"if each tenant has its own search path, migrate only once, and set Schema"}
	}
	return err
}

func isConflict(err error) bool { return errorMatches(err, conflictCodes, conflictPattern) }

func isOutage(err error) bool {
	return errors.Is(err, driver.ErrBadConn) || errors.Is(err, sql.ErrConnDone) ||
		errorMatches(err, outageCodes, outagePattern)
}

// isNetworkError does not say which connection has failed.
func isNetworkError(err error) bool {
	var failed *net.OpError
	return errors.As(err, &failed) && !failed.Timeout() || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, io.EOF)
}
