-- What `postrider doctor` asks. Nothing here takes a lock or writes, and all but doctor_deep cost the
-- same on every database.

-- name: doctor_server
-- Settings of the server. No table.
-- Only here: a file has no server.
SELECT
  version(),
  @@innodb_flush_log_at_trx_commit,
  @@log_bin,
  @@sync_binlog,
  @@read_only,
  @@max_allowed_packet,
  @@max_connections,
  @@global.binlog_format = 'STATEMENT';

-- name: doctor_status
-- Counters of the server, a name and a value in each row. No table.
-- Only here: a file has no server.
SHOW GLOBAL STATUS WHERE variable_name IN ('Threads_connected', 'wsrep_cluster_size');

-- name: doctor_triggers
-- Our triggers that are not there. The server's own table of triggers.
SELECT n.name
FROM (
  SELECT '{prefix}outbox_events_before_insert' AS name
  UNION ALL SELECT '{prefix}outbox_events_before_update'
  UNION ALL SELECT '{prefix}outbox_deliveries_before_insert'
  UNION ALL SELECT '{prefix}outbox_deliveries_before_update'
  UNION ALL SELECT '{prefix}outbox_partitions_before_update'
  UNION ALL SELECT '{prefix}postrider_audit_before_update'
  UNION ALL SELECT '{prefix}outbox_workers_before_update') AS n
WHERE NOT EXISTS (
  SELECT 1
  FROM information_schema.triggers AS t
  WHERE t.event_object_schema = database()
    AND t.trigger_name = n.name)
ORDER BY n.name;
