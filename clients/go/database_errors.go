package postrider

import (
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"net"
	"regexp"
	"strings"
)

// hiddenTables is the text of the error that a statement raises on purpose.
const hiddenTables = "The search path has two sets of Postrider tables"

// unknownOption begins the error of Postrider's functions for a job's option that their schema does not have.
const unknownOption = "There is no option "

// The drivers are no dependencies, so their errors are recognised by their text.
var (
	deniedPattern  = regexp.MustCompile(`\bError 114[23]\b`)
	missingPattern = regexp.MustCompile(
		`\b(SQLSTATE (42P01|42703|42883|3F000)|Error (1146|1054)|no such (table|column)|has no column)\b`)
)

// causedError is one of this package's errors that also wraps the driver's.
type causedError struct {
	kind, cause error
	advice      string
}

func (e *causedError) Error() string        { return fmt.Sprintf("%v; %s: %v", e.kind, e.advice, e.cause) }
func (e *causedError) Is(target error) bool { return target == e.kind }
func (e *causedError) Unwrap() error        { return e.cause }

func isDenied(err error) bool {
	return err != nil && deniedPattern.MatchString(err.Error())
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
	if errorMatches(missingPattern, err) || strings.Contains(text, unknownOption) {
		return &causedError{ErrSchemaOutdated, err, "run `postrider migrate`, or check Schema and Prefix; " +
			"if each tenant has its own search path, migrate only once, and set Schema"}
	}
	return err
}

var (
	conflictPattern = regexp.MustCompile(`\b(SQLSTATE (40001|40P01)|Error (1020|1205|1213|3101)|database is locked)\b`)
	outagePattern   = regexp.MustCompile(`\b(SQLSTATE (57P0[123]|0800[036]|25006|53100)|Error (1047|1053|1290|1927|2006|2013)|` +
		`conn closed)\b|\binvalid connection$`)
)

func errorMatches(pattern *regexp.Regexp, err error) bool {
	var coded interface{ SQLState() string }
	if errors.As(err, &coded) {
		return pattern.MatchString("SQLSTATE " + coded.SQLState())
	}
	return err != nil && pattern.MatchString(err.Error())
}

func isConflict(err error) bool { return errorMatches(conflictPattern, err) }

func isOutage(err error) bool {
	return errors.Is(err, driver.ErrBadConn) || errors.Is(err, sql.ErrConnDone) || errorMatches(outagePattern, err)
}

// isNetworkError does not say which connection has failed.
func isNetworkError(err error) bool {
	var failed *net.OpError
	return errors.As(err, &failed) && !failed.Timeout() || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, io.EOF)
}
