-- What a session asks before it follows the binary log. No statement reads a table.

-- name: binlog_settings
-- Whether there is a log, and the name under which it knows this database.
SELECT @@log_bin, database();

-- name: binlog_end
-- The file and position of the log's end, and the databases that it includes and excludes.
SHOW /*M! MASTER */ /*!80000 BINARY LOG */ STATUS;

-- name: binlog_end_legacy
-- The same before MySQL 8.2.
SHOW MASTER STATUS;

-- name: binlog_prepare
-- Accepts the log as it is stored, and asks for heartbeats. The servers know different names.
SET @master_binlog_checksum = @@global.binlog_checksum,
  @source_binlog_checksum = @@global.binlog_checksum,
  @mariadb_slave_capability = 4,
  @master_heartbeat_period = :heartbeat_ns,
  @source_heartbeat_period = :heartbeat_ns;
