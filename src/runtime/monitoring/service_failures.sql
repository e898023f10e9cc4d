-- The background work that is failing in the daemons. The table is empty while all is well.

-- name: service_failures_list
-- The newest failure comes last. Reads the table.
SELECT service, relay, detail, needs_operator, since
FROM {schema}{prefix}outbox_service_failures
WHERE reported_at > :expired
ORDER BY since, service, relay;

-- name: service_failures_delete
-- One row of a process, and those that crashed processes have left. Reads the table.
DELETE FROM {schema}{prefix}outbox_service_failures
WHERE (service = :service AND relay = :relay)
  OR reported_at <= :expired;

-- name: service_failures_insert
-- Primary key.
INSERT INTO {schema}{prefix}outbox_service_failures (
  service, relay, detail, needs_operator, since, reported_at)
VALUES (:service, :relay, :detail, :needs_operator, :since, :reported_at);
