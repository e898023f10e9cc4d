-- A row if the store cannot be written. The rights to a SQLite file depend on who asks.

-- name: store_read_only_postgres
-- A role that is read-only in all databases is one for monitoring, and says nothing about the relay.
SELECT CAST(1 AS bigint)
FROM pg_catalog.pg_settings AS s
WHERE s.name = 'default_transaction_read_only'
  AND (pg_is_in_recovery() OR (s.setting = 'on' AND s.source NOT IN ('user', 'client', 'session')));

-- name: store_read_only_mariadb
-- Only MySQL has read-only databases, and MariaDB skips the comment that has its version.
SELECT CAST(1 AS SIGNED)
FROM DUAL
WHERE concat(@@global.read_only) NOT IN ('0', 'OFF') OR @@global.innodb_read_only
  /*!80022 OR EXISTS (
    SELECT 1
    FROM information_schema.schemata_extensions AS s
    WHERE s.schema_name = database() AND instr(s.options, 'READ ONLY=1') > 0) */;
