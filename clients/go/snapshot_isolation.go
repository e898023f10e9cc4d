package postrider

import (
	"regexp"
	"strings"
	"sync/atomic"
)

// realMySQL matches the versions that need no comment. A proxy in front of MariaDB names an older one.
var realMySQL = regexp.MustCompile(`^(8\.0\.(2[3-9]|[3-9]\d)|8\.[1-9]|9\.)`)

// mysqlServer keeps MariaDB from rolling back the transaction if our statement locks a row that is
// newer than its snapshot. See docs/internals/writing.md.
type mysqlServer struct {
	comment atomic.Pointer[string] // nil until the server has named its version
}

// asSent returns the statement with the comment that it needs. The first one asks for the version.
func (s *mysqlServer) asSent(dialect Dialect, statement string, query func(string) ([][]string, error)) string {
	if dialect != MySQL || !takesLocks(statement) {
		return statement
	}
	if comment := s.comment.Load(); comment != nil {
		return *comment + statement
	}
	rows, err := query("SELECT version()")
	if err != nil || len(rows) == 0 || len(rows[0]) == 0 {
		return statement // It fails too, and reports the error.
	}
	comment := snapshotIsolationOff(rows[0][0])
	s.comment.Store(&comment)
	return comment + statement
}

func takesLocks(statement string) bool {
	verb, _, _ := strings.Cut(statement, " ")
	isLocking := strings.HasSuffix(statement, " FOR UPDATE") || strings.HasSuffix(statement, " LOCK IN SHARE MODE")
	return isOneOf(verb, "INSERT", "UPDATE", "DELETE") || verb == "SELECT" && isLocking
}

// snapshotIsolationOff has the number of the first version with the setting in the server's series.
func snapshotIsolationOff(version string) string {
	since := "110501"
	switch {
	case realMySQL.MatchString(version):
		return ""
	case strings.HasPrefix(version, "10.11."):
		since = "101108"
	case strings.HasPrefix(version, "11.4."):
		since = "110402"
	}
	return "/*M!" + since + " SET STATEMENT innodb_snapshot_isolation=0 FOR */ "
}
