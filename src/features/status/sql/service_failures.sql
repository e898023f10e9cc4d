-- The background work that is failing in the relays. The table is empty while all is well.

-- name: service_failures_list
-- The newest failure comes last. Reads the table.
SELECT service, relay, detail, needs_operator, since
FROM {schema}{prefix}outbox_service_failures
WHERE reported_at > :expired
ORDER BY since, service, relay;

-- name: service_failures_delete
-- The rows of one relay, and those that crashed relays have left. Reads the table.
DELETE FROM {schema}{prefix}outbox_service_failures
WHERE relay = :relay
  OR reported_at <= :expired;

-- name: service_failures_insert
-- Primary key.
INSERT INTO {schema}{prefix}outbox_service_failures (
  service, relay, detail, needs_operator, since, reported_at)
VALUES (:service, :relay, :detail, :needs_operator, :since, :reported_at);
