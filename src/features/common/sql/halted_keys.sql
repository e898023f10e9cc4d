-- The dead letters of jobs that hold up their serial keys.

-- name: halted_serial_keys
-- The index of dead letters.
SELECT CAST(d.id AS CHAR(36)), d.serial_key
FROM {schema}{prefix}outbox_deliveries AS d {by_failed_index}
WHERE d.status = 'failed'
  AND {current}
  AND d.event_seq >= :low
  AND d.event_seq <= :high
  AND d.on_failed = 'halt'
  AND d.serial_key IS NOT NULL;
