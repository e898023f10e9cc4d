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

// The drivers are no dependencies, so their errors are recognised by their text.
var (
	deniedPattern  = regexp.MustCompile(`\bError 114[23]\b`)
	missingPattern = regexp.MustCompile(
		`\b(SQLSTATE (42P01|42703|42883|3F000)|Error (1146|1054)|no such (table|column)|has no column)\b`)
)

var schemaSteps = []struct {
	object string
	step   int
}{{"postrider_enqueue_jobs", 17}, {"postrider_emit_events", 17}, {"outbox_job_results", 17},
	{"outbox_job_schedules", 17}, {"postrider_enqueue", 13}, {"saga_barrier", 7}, {"outbox_deliveries", 4}, {"inbox_receipts", 3},
	{"postrider_emit(", 24}, {"outbox_keys", 2}, {"outbox_", 1}}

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

// explained returns ErrSchemaOutdated if the statement has failed for lack of a table or function,
// and otherwise err.
func explained(err error, statement string) error {
	if err == nil {
		return nil
	}
	text := err.Error()
	if strings.Contains(text, `"`+hiddenTables+`"`) {
		return fmt.Errorf("postrider: this write could go where no worker looks, so set Client.Schema to the "+
			"worker's schema, such as public: %w", err)
	}
	var coded interface{ SQLState() string }
	if errors.As(err, &coded) {
		text = "SQLSTATE " + coded.SQLState()
	}
	for _, needed := range schemaSteps {
		if strings.Contains(statement, needed.object) && missingPattern.MatchString(text) {
			return &causedError{ErrSchemaOutdated, err, fmt.Sprintf(
				"this call needs step %d, so run `postrider migrate`, or check Schema and Prefix; "+
					"if each tenant has its own search path, migrate only once, and set Schema", needed.step)}
		}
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
