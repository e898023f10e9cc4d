// Package stores opens the database of a Postrider URL with the real drivers.
package stores

import (
	"database/sql"
	"fmt"
	"net/url"

	_ "github.com/go-sql-driver/mysql"
	_ "github.com/jackc/pgx/v5/stdlib"
	_ "github.com/mattn/go-sqlite3"
	"gorm.io/driver/mysql"
	"gorm.io/driver/postgres"
	"gorm.io/driver/sqlite"
	"gorm.io/gorm"
	"gorm.io/gorm/logger"

	"postrider"
)

// Open returns a pool of database/sql.
func Open(store *url.URL) (*sql.DB, postrider.Dialect, error) {
	name, source, dialect := "mysql", fmt.Sprintf("%s@tcp(%s)%s?%s", store.User, store.Host, store.Path, store.RawQuery), postrider.MySQL
	if store.Scheme == "postgresql" {
		name, source, dialect = "pgx", store.String(), postrider.Postgres
	} else if store.Scheme == "sqlite" {
		name, source, dialect = "sqlite3", store.Path+"?_busy_timeout=60000", postrider.SQLite
	}
	db, err := sql.Open(name, source)
	return db, dialect, err
}

// Gorm opens GORM on a pool. Its log is off, because the actor answers on standard output.
func Gorm(db *sql.DB, dialect postrider.Dialect, config *gorm.Config) (*gorm.DB, error) {
	config.Logger = logger.Discard
	return gorm.Open(map[postrider.Dialect]gorm.Dialector{
		postrider.Postgres: postgres.New(postgres.Config{Conn: db}),
		postrider.MySQL:    mysql.New(mysql.Config{Conn: db}),
		postrider.SQLite:   sqlite.New(sqlite.Config{Conn: db}),
	}[dialect], config)
}
