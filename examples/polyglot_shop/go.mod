module shipping

go 1.19

require (
	github.com/mattn/go-sqlite3 v1.14.22
	postrider v0.0.0
)

replace postrider => ../../clients/go
