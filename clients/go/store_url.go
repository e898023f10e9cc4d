package postrider

import (
	"net/url"
	"regexp"
	"strings"
)

var (
	// The program reads these itself. They may refer to a variable as ${NAME}.
	storeURLPattern = regexp.MustCompile(`^(\w[\w+:]*://|sqlite[\w+]*:|jdbc:|\$\{)`)
	keywordPattern  = regexp.MustCompile(`^\s*(\w+)\s*=\s*(?:'((?:[^'\\]|\\.)*)'|((?:[^\s'\\]|\\.)(?:[^\s\\]|\\.)*|$))\s*`)
	escapePattern   = regexp.MustCompile(`\\(.)`)
	mysqlDSNPattern = regexp.MustCompile(`^(?:mysql://)?(?:(.*)@)?(?:(tcp[46]?|unix)(?:\(([^)]*)\))?)?/([^/?]*)(?:\?(.*))?$`)
	sqlitePattern   = regexp.MustCompile(`^file:(?://)?([^?]+)|^([^?=@]+\.(?:db|sqlite3?))(?:\?|$)`)
)

// storeURL turns the connection string of a Go driver into a URL for the program. Its error does not
// quote the string, which can have a password.
func storeURL(store string) (string, error) {
	isMigrateURL := strings.HasPrefix(store, "mysql://") && strings.Contains(store, "tcp(") // as in golang-migrate
	if store == "" || storeURLPattern.MatchString(store) && !isMigrateURL {
		return store, nil
	} else if converted, ok := fromKeywords(store); ok {
		return converted, nil
	} else if path := sqlitePattern.FindStringSubmatch(store); path != nil {
		return "sqlite:" + path[1] + path[2], nil
	} else if parts := mysqlDSNPattern.FindStringSubmatch(store); parts != nil && parts[1]+parts[2] != "" {
		return fromMySQLDSN(parts[1], parts[2], parts[3], parts[4], parts[5]), nil
	}
	return "", invalid("the store must be a URL such as postgresql://user:password@host/db or sqlite:app.db, " +
		"pgx's `host=… user=… dbname=…`, or the MySQL driver's user:password@tcp(host:3306)/db")
}

// fromKeywords reads the form of libpq, which pgx and GORM take too. The program judges the keywords.
func fromKeywords(text string) (string, bool) {
	parameters := url.Values{}
	for text != "" {
		match := keywordPattern.FindStringSubmatch(text)
		if match == nil {
			return "", false
		}
		name := match[1]
		if name == "database" {
			name = "dbname"
		}
		parameters.Set(name, escapePattern.ReplaceAllString(match[2]+match[3], "$1"))
		text = text[len(match[0]):]
	}
	return "postgresql:///?" + encodeQuery(parameters), true
}

// fromMySQLDSN keeps only the parameter tls. The others configure the application's own driver.
func fromMySQLDSN(login, network, address, database, query string) string {
	given, _ := url.ParseQuery(query)
	parameters, converted := url.Values{}, url.URL{Scheme: "mysql", Host: orDefault(address, "127.0.0.1")}
	if given.Has("tls") {
		parameters.Set("tls", given.Get("tls"))
	}
	if network == "unix" {
		converted.Host = "localhost"
		parameters.Set("socket", orDefault(address, "/tmp/mysql.sock"))
	} else if strings.HasPrefix(address, ":") {
		converted.Host = "127.0.0.1" + address
	}
	if user, password, hasPassword := strings.Cut(login, ":"); hasPassword {
		converted.User = url.UserPassword(user, password)
	} else if user != "" {
		converted.User = url.User(user)
	}
	converted.RawQuery = encodeQuery(parameters)
	if converted.Path = "/" + database; strings.Contains(database, "%") {
		converted.Path, _ = url.PathUnescape(converted.Path)
	}
	return converted.String()
}

// encodeQuery avoids the + for a space, which libpq would keep.
func encodeQuery(parameters url.Values) string {
	return strings.ReplaceAll(parameters.Encode(), "+", "%20")
}
