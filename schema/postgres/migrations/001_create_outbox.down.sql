-- Removes everything that 001 created, with all events and deliveries.
--
-- Locks: every table exclusively, for a moment; it waits for open transactions of writers.

-- A slot that outlived its table would retain WAL for ever.
DO $$
BEGIN
  IF to_regclass('{schema}{prefix}outbox_wal') IS NOT NULL THEN
    RAISE EXCEPTION 'WAL mode is set up: run `postrider source drop wal` first'
    USING ERRCODE = 'PR002';
  END IF;
END
$$;

DROP FUNCTION IF EXISTS {schema}{prefix}outbox_notify_relays() CASCADE;

-- With the triggers of adopted tables, whose inserts would fail without outbox_events.
DROP FUNCTION IF EXISTS {schema}{prefix}outbox_forward_text(),
  {schema}{prefix}outbox_forward_bytea() CASCADE;

DROP VIEW {schema}{prefix}outbox;

DROP TABLE {schema}{prefix}postrider_audit;

DROP TABLE {schema}{prefix}outbox_targets;

DROP TABLE {schema}{prefix}outbox_throttles;

DROP TABLE {schema}{prefix}outbox_routes;

DROP FUNCTION {schema}{prefix}outbox_fence(integer[], bigint[], boolean);

DROP TABLE {schema}{prefix}outbox_partitions;

DROP TABLE {schema}{prefix}outbox_deliveries;

DROP VIEW {schema}{prefix}outbox_unrouted;

DROP TABLE {schema}{prefix}outbox_events;

DROP FUNCTION {schema}{prefix}outbox_cut_ranges(),
  {schema}{prefix}outbox_routed_at(bigint),
  {schema}{prefix}outbox_routed_range(bigint, bigint);

DROP TABLE {schema}{prefix}outbox_routed_ranges;

DROP FUNCTION {schema}{prefix}outbox_refuse_change();

DROP FUNCTION {schema}{prefix}outbox_events_before_insert();

DROP FUNCTION {schema}{prefix}outbox_lock_aggregate(integer);

DROP FUNCTION {schema}{prefix}outbox_uuidv7();

DROP SEQUENCE {schema}{prefix}outbox_events_seq;
