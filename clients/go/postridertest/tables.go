package postridertest

import (
	"context"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"postrider"
)

// Each file has the statements of `postrider migrate --print` for one database, step by step.
// tests/clients/frameworks/schema_test.py writes and checks them.
//
//go:embed schema/*.json
var schemas embed.FS

const version = "0.8.0"

// step is a migration whose names are filled in.
type step struct {
	number     int
	statements []string
}

var plainName = regexp.MustCompile(`^([a-z_][a-z0-9_]*)?$`)

// CreateTables creates or updates Postrider's tables in a test's database, without the postrider
// program. It commits, so call it before the test begins its transaction. It takes no lock, so tests
// that share a database must not call it at the same time.
func CreateTables[Tx any](t T, client *postrider.Client[Tx]) {
	t.Helper()
	ctx, driver := context.Background(), client.Driver()
	err := driver.InTransaction(ctx, func(tx Tx) error {
		steps, err := missingSteps(driver.Dialect, client.Schema, client.Prefix, func(query string) ([][]string, error) {
			return driver.Query(ctx, tx, query)
		})
		for _, step := range steps {
			if logger, ok := t.(interface{ Logf(string, ...any) }); ok {
				logger.Logf("Applying step %03d of Postrider's schema.", step.number)
			}
			for _, statement := range step.statements {
				if driver.Exec != nil {
					_, err = driver.Exec(ctx, tx, statement)
				} else {
					_, err = driver.Query(ctx, tx, statement)
				}
				if err != nil {
					return err
				}
			}
		}
		return err
	})
	if err != nil {
		t.Fatalf("cannot create Postrider's tables: %v", err)
	}
}

func missingSteps(dialect postrider.Dialect, schema, prefix string,
	query func(string) ([][]string, error)) (missing []step, err error) {
	first := func(statement string) string {
		var rows [][]string
		if err == nil {
			rows, err = query(statement)
		}
		if len(rows) == 0 {
			return ""
		}
		return rows[0][0]
	}
	if dialect == postrider.Postgres && schema == "" {
		schema = first("SELECT current_schema()")
	}
	if !plainName.MatchString(schema) || !plainName.MatchString(prefix) {
		return nil, errors.New("the schema and the prefix may contain a-z, 0-9 and _, and must not start with a digit")
	}
	kind, record := "sqlite", prefix+"postrider_schema"
	findRecord := "SELECT name FROM sqlite_master WHERE name = '" + record + "'"
	if dialect == postrider.Postgres {
		kind, record = "postgres", `"`+schema+`".`+record
		findRecord = "SELECT to_regclass('" + record + "')::text"
	} else if dialect == postrider.MySQL {
		findRecord = "SELECT 1 FROM information_schema.tables WHERE table_schema = database() AND table_name = '" + record + "'"
		if kind = "mysql"; strings.Contains(first("SELECT (version())"), "MariaDB") {
			kind = "mariadb"
		}
	}
	var steps, records [][]string
	if first(findRecord) != "" {
		records, err = query("SELECT abs(number), name FROM " + record)
	}
	if file, _ := schemas.ReadFile("schema/" + kind + ".json"); err == nil {
		err = json.Unmarshal(file, &steps)
	}
	if err != nil {
		return nil, err
	}
	applied, err := appliedSteps(records, len(steps))
	if err != nil {
		return nil, err
	}
	names := strings.NewReplacer("<schema>", schema, "<prefix>", prefix)
	for at, statements := range steps {
		if !applied[at+1] {
			for i := range statements {
				statements[i] = names.Replace(statements[i])
			}
			missing = append(missing, step{at + 1, statements})
		}
	}
	return missing, nil
}

// appliedSteps reads the numbers and names of postrider_schema. The name of a step that this client
// does not know ends with the oldest version that can run on it.
func appliedSteps(records [][]string, known int) (map[int]bool, error) {
	applied, needed := map[int]bool{}, version
	for _, record := range records {
		number, _ := strconv.Atoi(record[0])
		applied[number] = true
		_, oldest, found := strings.Cut(record[1], " >=")
		if !found {
			oldest = "of a newer version"
		}
		if number > known && sortable(oldest) > sortable(needed) {
			needed = oldest
		}
	}
	if needed != version {
		return nil, fmt.Errorf("the database's schema needs at least Postrider %s, and this client is %s; "+
			"upgrade the client", needed, version)
	}
	return applied, nil
}

// sortable pads the parts of a version, so that versions compare as strings.
func sortable(dotted string) (padded string) {
	for part := range strings.SplitSeq(dotted, ".") {
		padded += fmt.Sprintf("%9s", part)
	}
	return padded
}
