package postridertest

import (
	"context"
	"embed"
	"encoding/json"
	"errors"
	"regexp"
	"strconv"
	"strings"

	"postrider"
)

// Each file has the statements of `postrider migrate --print` for one database, step by step.
// tests/frameworks/schema_test.py writes and checks them.
//
//go:embed schema/*.json
var schemas embed.FS

var plainName = regexp.MustCompile(`^([a-z_][a-z0-9_]*)?$`)

// CreateTables creates or updates Postrider's tables in a test's database, without the postrider
// program. It commits, so call it before the test begins its transaction. It takes no lock, so tests
// that share a database must not call it at the same time.
func CreateTables[Tx any](t T, client *postrider.Client[Tx]) {
	t.Helper()
	ctx, driver := context.Background(), client.Driver()
	err := driver.InTransaction(ctx, func(tx Tx) error {
		statements, err := missingStatements(driver.Dialect, client.Schema, client.Prefix, func(query string) ([][]string, error) {
			return driver.Query(ctx, tx, query)
		})
		for i := 0; i < len(statements) && err == nil; i++ {
			if driver.Exec != nil {
				_, err = driver.Exec(ctx, tx, statements[i])
			} else {
				_, err = driver.Query(ctx, tx, statements[i])
			}
		}
		return err
	})
	if err != nil {
		t.Fatalf("cannot create Postrider's tables: %v", err)
	}
}

func missingStatements(dialect postrider.Dialect, schema, prefix string,
	query func(string) ([][]string, error)) (statements []string, err error) {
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
		if kind = "mysql"; strings.Contains(first("SELECT version()"), "MariaDB") {
			kind = "mariadb"
		}
	}
	applied := 0
	if first(findRecord) != "" {
		applied, _ = strconv.Atoi(first("SELECT max(number) FROM " + record)) // NULL is 0.
	}
	var steps [][]string
	if file, _ := schemas.ReadFile("schema/" + kind + ".json"); err == nil {
		err = json.Unmarshal(file, &steps)
	}
	names := strings.NewReplacer("<schema>", schema, "<prefix>", prefix)
	for ; applied < len(steps); applied++ {
		for _, statement := range steps[applied] {
			statements = append(statements, names.Replace(statement))
		}
	}
	return statements, err
}
