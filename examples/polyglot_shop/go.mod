module shipping

go 1.27

require (
	github.com/mattn/go-sqlite3 v1.14.58
	postrider v0.0.0
)

replace postrider => ../../clients/go
