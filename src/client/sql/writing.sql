-- What an application writes, besides the statements of src/store/sql. No caller depends on the
-- answer to a statement whose name starts with `write_`, so `Statements` can collect it.

-- name: write_events_postgres
-- Locks the aggregates in one order, and writes the events. Unique: id, aggregate's version.
SELECT {schema}{prefix}postrider_emit_events(:events::jsonb)
WHERE {has_one_set};

-- name: write_one_event_postgres
-- It locks the aggregate, as the insert mode `direct` has no trigger that would. Unique: id,
-- aggregate's version.
INSERT INTO {schema}{prefix}outbox_events (
  id, aggregate_type, aggregate_id, aggregate_version, type, payload, payload_bytes, content_type,
  headers)
SELECT :id, :aggregate_type, :aggregate_id, CAST(:version AS bigint), :type, :payload,
  :payload_bytes, :content_type, :headers
WHERE {has_one_set}
  AND (
    :aggregate_type IS NULL
    OR {schema}{prefix}outbox_lock_aggregate(hashtext(:aggregate_type || '/' || :aggregate_id))
      IS NOT NULL);

-- name: write_jobs_postgres
-- Returns a row for each job. Index: outbox_jobs_unique.
SELECT j.id, j.outcome
FROM {schema}{prefix}postrider_enqueue_jobs(:jobs::jsonb, :options::jsonb) AS j
WHERE CASE WHEN :is_trusted = 1 THEN true ELSE {has_one_set} END;

-- name: write_check_postgres
-- Comes before a change that has no place for this condition. It reads no table.
SELECT 1
WHERE {has_one_set};

-- name: write_event
-- For a driver that no store knows. Unique: id, aggregate's version.
INSERT INTO {schema}{prefix}outbox_events (
  id, aggregate_type, aggregate_id, aggregate_version, type, payload, payload_bytes, content_type,
  headers, available_at, created_at)
VALUES (
  :id, :aggregate_type, :aggregate_id, :aggregate_version, :type, :payload, :payload_bytes,
  :content_type, :headers, :available_at, coalesce(:created_at, {now}));

-- name: write_lock_mariadb
-- Makes the writers of an aggregate, or the replacers of a job, take turns. Primary key.
INSERT INTO {prefix}outbox_aggregates (aggregate_hash)
VALUES (unhex(left(sha2(:name, 256), 32)))
{or_keep aggregate_hash};

-- name: job_join_serial_key_mariadb
-- Under REPEATABLE READ, the subquery of jobs_join_serial_key would lock other jobs. Primary key.
UPDATE IGNORE {prefix}outbox_deliveries {by_primary_key}
SET serial_key = :serial_key,
  serial_limit = 1,
  serial_slot = CASE status WHEN 'dispatched' THEN 0 END
WHERE id = :id
  AND serial_key IS NULL;

-- name: write_schedule
-- With other times than before, no slot of the past runs. MySQL assigns from left to right, so that
-- comes first. Primary key.
INSERT INTO {schema}{prefix}outbox_job_schedules (
  name, cron, time_zone, job, queue, options, payload, decided_until, next_at)
VALUES (:name, :cron, :time_zone, :job, :queue, :options, :payload, {now}, {now})
{or_update name}
  decided_until = CASE
    WHEN {prefix}outbox_job_schedules.cron = {inserted cron}
      AND {prefix}outbox_job_schedules.time_zone = {inserted time_zone}
      THEN {prefix}outbox_job_schedules.decided_until
    ELSE {inserted decided_until}
  END,
  cron = {inserted cron},
  time_zone = {inserted time_zone},
  job = {inserted job},
  queue = {inserted queue},
  options = {inserted options},
  payload = {inserted payload},
  next_at = {inserted next_at},
  declared_until = NULL,
  problem = NULL;

-- name: guard_set
-- It ends with the transaction, however that ends.
SAVEPOINT postrider_handler;

-- name: guard_release
-- Fails in any later transaction.
RELEASE SAVEPOINT postrider_handler;

-- name: savepoint_set
-- Encloses one of the handlers that share a transaction, with its receipt.
SAVEPOINT postrider_shared;

-- name: savepoint_roll_back
-- Fails in any later transaction.
ROLLBACK TO SAVEPOINT postrider_shared;

-- name: savepoint_release
-- Fails in any later transaction.
RELEASE SAVEPOINT postrider_shared;

-- name: guard_set_postgres
-- A held cursor's query runs at the commit. This one fails, so the transaction rolls back instead.
DECLARE postrider_handler CURSOR WITH HOLD FOR
SELECT current_setting('A handler must not commit the transaction that Postrider has given it');

-- name: guard_release_postgres
-- Fails after an error, and in any later transaction.
CLOSE postrider_handler;

-- name: guard_check_postgres
-- Fails as the release would, but keeps the guard.
MOVE 0 IN postrider_handler;

-- name: marker_set_postgres
-- It takes no snapshot, and ends with the transaction.
SET LOCAL postrider.in_transact = 'on';

-- name: marker_check_postgres
-- Fails after an error, and in any later transaction, where the setting is empty.
SELECT CAST(current_setting('postrider.in_transact') AS boolean);

-- name: receipts_claim_postgres
-- The order keeps two groups with the same messages from a deadlock. Primary key.
INSERT INTO {schema}{prefix}inbox_receipts (consumer, source, message_id, content_hash)
SELECT :consumer, r.source, r.id, decode(r.hash, 'hex')
FROM unnest(:sources, :ids, :hashes) AS r (source, id, hash)
ORDER BY r.source, r.id
{if_absent};

-- name: receipt_store_hash
-- Primary key.
UPDATE {schema}{prefix}inbox_receipts
SET content_hash = :content_hash
WHERE consumer = :consumer
  AND source = :source
  AND message_id = :message_id;

-- name: schedule_delete
-- Primary key.
DELETE FROM {schema}{prefix}outbox_job_schedules
WHERE name = :name;
