package postrider

import (
	"database/sql"
	"errors"
	"reflect"
	"strconv"
	"sync"
)

// emitFunctions remembers for each emitPlace whether it has the function postrider_emit.
type emitFunctions struct{ sync.Map }

type emitPlace struct {
	database any
	tables   string
}

// emitPlain writes a JSON event on PostgreSQL, with the function or else with the given insert. Calling
// a missing function would abort the transaction, so the first insert into a database looks for it.
func (s *statements) emitPlain(event *Event, version *int64, insert string, args []any) {
	place, bySearchPath := emitPlace{tables: s.tables}, s.tables == s.prefix
	if s.database != nil {
		place.database = s.database()
	}
	function := s.tables + "postrider_emit"
	exists := "to_regproc('" + function + "') IS NOT NULL"
	if bySearchPath {
		function, exists = "public."+function, exists+" AND current_schema() = 'public'"
	}
	switch has, isKnown := s.functions.Load(place); {
	case has == true:
		s.exec("SELECT "+function+"("+s.cast("uuid")+", ?, ?, ?, ?, ?, ?, "+strconv.FormatBool(bySearchPath)+")",
			event.ID, event.Type, orNull(event.Aggregate.Type), orNull(event.Aggregate.ID), version,
			string(event.Body), headersColumn(event))
		if errors.Is(s.err, ErrSchemaOutdated) {
			s.functions.Delete(place)
		}
	case isKnown || place.database == nil:
		s.exec(insert, args...)
	default:
		if rows := s.query(insert+" RETURNING CAST("+exists+" AS text)", args...); len(rows) == 1 {
			s.functions.Store(place, rows[0][0] == "true")
		}
	}
}

// databaseOf returns db if the transaction belongs to it, and otherwise nil. A client also takes
// the transactions of other databases, and database/sql has no method that tells them apart.
func databaseOf(tx SQLTx, db *sql.DB) any {
	if plain, _ := tx.(*sql.Tx); plain != nil && db != nil {
		owner := reflect.ValueOf(plain).Elem().FieldByName("db")
		if owner.Kind() == reflect.Pointer && owner.Pointer() == reflect.ValueOf(db).Pointer() {
			return db
		}
	}
	return nil
}
