-- MySQL's trigger that locks an event's aggregate; see order_trigger.hpp.

-- name: order_trigger_is_missing_mariadb
-- MariaDB has such a trigger from its migrations. The server's own table of triggers.
SELECT /*M! 0 AND */ NOT EXISTS (
  SELECT 1
  FROM information_schema.triggers
  WHERE event_object_schema = database()
    AND trigger_name = '{prefix}outbox_events_lock_aggregate');

-- name: order_trigger_try_mariadb
-- Changes nothing, but needs the privileges with which the trigger would run. It reads no row.
INSERT INTO {prefix}outbox_aggregates (aggregate_hash)
SELECT concat(e.aggregate_type, e.aggregate_id) FROM {prefix}outbox_events AS e WHERE 0
ON DUPLICATE KEY UPDATE aggregate_hash = aggregate_hash;

-- name: order_trigger_create_mariadb
-- It takes the lock that the clients take. Primary key.
CREATE TRIGGER {prefix}outbox_events_lock_aggregate
BEFORE INSERT ON {prefix}outbox_events
FOR EACH ROW
INSERT INTO {prefix}outbox_aggregates (aggregate_hash)
SELECT unhex(left(sha2(concat(NEW.aggregate_type, '/', NEW.aggregate_id), 256), 32))
FROM DUAL
WHERE NEW.aggregate_type IS NOT NULL AND NEW.aggregate_id IS NOT NULL
  AND NOT @postrider_ordering <=> 'off'
ON DUPLICATE KEY UPDATE aggregate_hash = aggregate_hash;
