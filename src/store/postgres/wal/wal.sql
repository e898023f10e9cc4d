-- WAL mode. Slot and publication have one name, {slot} in the scripts, which wal_inspect derives
-- from database, schema and prefix. Positions in the log travel as bigint.

-- name: wal_inspect
-- One row: the server's settings, and the slot if there is one. Catalogs only.
-- Only here: no other store reads its log.
SELECT
  n.name,
  current_setting('server_version_num')::integer AS version,
  current_setting('wal_level') = 'logical' AS logical,
  EXISTS (
    SELECT FROM pg_roles AS r
    WHERE r.rolname = current_user
      AND (r.rolreplication OR r.rolsuper)) AS may_replicate,
  array_remove(
    regexp_split_to_array(lower(current_setting('synchronous_standby_names')), '[ ,()"]+'), '')
    && ARRAY['*', lower(current_setting('application_name'))] AS synchronous,
  current_setting('max_slot_wal_keep_size') <> '-1' AS retention_bounded,
  EXISTS (
    SELECT FROM pg_publication AS p
      INNER JOIN pg_publication_rel AS r ON r.prpubid = p.oid
    WHERE p.pubname = n.name
      AND p.pubinsert
      AND r.prrelid = to_regclass('{schema}{prefix}outbox_events')) AS published,
  to_regclass('{schema}{prefix}outbox_wal') IS NOT NULL AS has_record,
  s.active,
  s.wal_status,
  (s.confirmed_flush_lsn - '0/0')::bigint AS confirmed_lsn,
  (s.restart_lsn - '0/0')::bigint AS restart_lsn
FROM (
  SELECT 'postrider_' || left(md5(current_database() || '.{schema}{prefix}'), 16) AS name) AS n
  LEFT JOIN pg_replication_slots AS s ON s.slot_name = n.name;

-- name: wal_current
-- The end of the log. It is asked only where there is a slot, because a managed server without
-- logical replication may refuse the function. No table.
-- Only here: no other store reads its log.
SELECT CASE WHEN NOT pg_is_in_recovery() THEN (pg_current_wal_lsn() - '0/0')::bigint END;

-- name: wal_record_get
-- What is known of the slot. Read after the slot itself, so that it is never the older of the two.
-- One row at most.
-- Only here: no other store reads its log.
SELECT w.system_identifier, w.timeline, (w.created_lsn - '0/0')::bigint,
  (w.confirmed_lsn - '0/0')::bigint
FROM {schema}{prefix}outbox_wal AS w;

-- name: wal_record_advance
-- Committed before the slot is told, so a slot that is further on was moved by somebody else.
-- One row at most.
-- Only here: no other store reads its log.
UPDATE {schema}{prefix}outbox_wal
SET confirmed_lsn = greatest(confirmed_lsn, '0/0'::pg_lsn + $1::bigint);

-- name: wal_record_insert
-- Adopts the slot $1 as it is now. Primary key.
-- Only here: no other store reads its log.
INSERT INTO {schema}{prefix}outbox_wal (
  slot_name, system_identifier, timeline, created_lsn, confirmed_lsn)
SELECT s.slot_name, $2::text, $3::integer, s.confirmed_flush_lsn, s.confirmed_flush_lsn
FROM pg_replication_slots AS s
WHERE s.slot_name = $1::text;

-- name: wal_snapshot
-- Which transactions wal_pending, which comes after it, is sure to see. No table.
-- Only here: no other store reads its log.
SELECT pg_current_snapshot()::text, coalesce($1::timestamptz, clock_timestamp()) AS now;

-- name: wal_pending
-- Of these events, those that are neither routed nor held. It returns ids, as another server may
-- have given the same numbers to other events. Primary key, outbox_deliveries_held_idx.
-- Only here: no other store reads its log.
SELECT e.id
FROM {schema}{prefix}outbox_unrouted AS e
WHERE e.seq = ANY ($1::bigint[])
  AND NOT EXISTS (
    SELECT 1
    FROM {schema}{prefix}outbox_deliveries AS h
    WHERE h.status = 'held'
      AND h.event_seq = e.seq
      AND h.event_id = e.id
    OFFSET 0);

-- name: wal_slot_create
-- Waits for every transaction of the server that has written something. No table.
-- Only here: no other store reads its log.
SELECT s.slot_name::text
FROM pg_create_logical_replication_slot($1::text, 'pgoutput') AS s;

-- name: wal_slot_drop
-- Fails while the slot is being read. No table.
-- Only here: no other store reads its log.
SELECT pg_drop_replication_slot(s.slot_name)
FROM pg_replication_slots AS s
WHERE s.slot_name = $1::text;

-- name: wal_record_create
-- A script. The table is kept when a slot is replaced, and its grants with it.
-- Only here: no other store reads its log.
CREATE TABLE IF NOT EXISTS {schema}{prefix}outbox_wal (
  slot_name text PRIMARY KEY,
  system_identifier text NOT NULL,
  timeline integer NOT NULL,
  created_lsn pg_lsn NOT NULL,
  confirmed_lsn pg_lsn NOT NULL);
SELECT {schema}{prefix}postrider_revoke_api_privileges(ARRAY['outbox_wal']);
DELETE FROM {schema}{prefix}outbox_wal;

-- name: wal_publish
-- A script. It commits before the slot is made: decoding sees the catalog as it was at the time.
-- Only here: no other store reads its log.
DROP PUBLICATION IF EXISTS {slot};
CREATE PUBLICATION {slot}
  FOR TABLE {schema}{prefix}outbox_events
  WITH (publish = 'insert, truncate');

-- name: wal_remove
-- A script.
-- Only here: no other store reads its log.
DROP PUBLICATION IF EXISTS {slot};
DROP TABLE IF EXISTS {schema}{prefix}outbox_wal;
