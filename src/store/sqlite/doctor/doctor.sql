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
