-- What `postrider doctor` asks beside pragmas.

-- name: doctor_triggers
-- Our triggers that are not there. The schema's own table.
SELECT n.value
FROM json_each('["outbox_events_seq_ascends", "outbox_events_are_immutable",
  "outbox_events_are_routed_once", "outbox_deliveries_final_stays_final",
  "outbox_partitions_token_ascends", "outbox_workers_end_once",
  "postrider_audit_is_not_changed"]') AS n
WHERE NOT EXISTS (
  SELECT 1
  FROM sqlite_master AS m
  WHERE m.type = 'trigger'
    AND m.name = '{prefix}' || n.value)
ORDER BY n.value;

-- name: doctor_prefixed_tables
-- Only here: the other databases check their own pages.
-- The tables that have our prefix, without it. The schema's own table.
SELECT substr(m.name, length('{prefix}') + 1)
FROM sqlite_master AS m
WHERE m.type = 'table'
  AND substr(m.name, 1, length('{prefix}')) = '{prefix}'
ORDER BY m.name;

-- name: doctor_integrity
-- Only here: the other databases check their own pages.
-- Reads one table and its indexes.
SELECT c.integrity_check
FROM pragma_integrity_check('{prefix}' || :table) AS c;
