-- Sagas: the tables of orchestrators, and the barrier of participants.
--
-- Locks: creates new tables only.

-- The graph of each definition, so that operators need none of the application's code.
CREATE TABLE {schema}{prefix}saga_definitions (
  fingerprint text NOT NULL,
  saga text NOT NULL,
  version bigint NOT NULL,
  graph text NOT NULL,
  CONSTRAINT {prefix}saga_definitions_pkey PRIMARY KEY (fingerprint)
);

-- One row per run. progress is JSON: steps, timers and held messages. A finished row stays until it
-- is purged, so that late messages are recognised.
CREATE TABLE {schema}{prefix}saga_instances (
  id text NOT NULL,
  saga text NOT NULL,
  version bigint NOT NULL,
  fingerprint text NOT NULL,
  saga_key text NOT NULL,
  parent_id text,
  state text NOT NULL,
  saga_data text NOT NULL,
  progress text NOT NULL,
  failure_code text NOT NULL,
  stuck_reason text NOT NULL,
  row_version bigint NOT NULL,
  started_at timestamptz NOT NULL,
  updated_at timestamptz NOT NULL,
  next_timer_at timestamptz,
  finished_at timestamptz,
  CONSTRAINT {prefix}saga_instances_pkey PRIMARY KEY (id),
  CONSTRAINT saga_state_is_known CHECK (state IN (
    'running', 'waiting', 'compensating', 'completed', 'compensated', 'undo_failed',
    'needs_decision', 'needs_version', 'cancelled', 'abandoned')),
  CONSTRAINT a_finished_saga_has_its_time CHECK (
    (state IN ('completed', 'compensated', 'cancelled', 'abandoned')) = (finished_at IS NOT NULL)),
  CONSTRAINT a_finished_saga_has_no_timer CHECK (finished_at IS NULL OR next_timer_at IS NULL)
) WITH (fillfactor = 70);

CREATE INDEX {prefix}saga_instances_started_idx
  ON {schema}{prefix}saga_instances (started_at, id);

CREATE INDEX {prefix}saga_instances_finished_idx
  ON {schema}{prefix}saga_instances (finished_at)
  WHERE finished_at IS NOT NULL;

-- The instance that has a key now. It is claimed before the instance is written.
CREATE TABLE {schema}{prefix}saga_keys (
  saga text NOT NULL,
  saga_key text NOT NULL,
  instance_id text NOT NULL,
  CONSTRAINT {prefix}saga_keys_pkey PRIMARY KEY (saga, saga_key)
);

-- Append only. Holds no payloads.
CREATE TABLE {schema}{prefix}saga_history (
  instance_id text NOT NULL,
  seq bigint NOT NULL,
  recorded_at timestamptz NOT NULL,
  what text NOT NULL,
  step text NOT NULL,
  note text NOT NULL,
  actor text NOT NULL,
  CONSTRAINT {prefix}saga_history_pkey PRIMARY KEY (instance_id, seq)
);

-- Semantic locks, released in the transaction that finishes their saga.
CREATE TABLE {schema}{prefix}saga_locks (
  resource text NOT NULL,
  instance_id text NOT NULL,
  since timestamptz NOT NULL,
  CONSTRAINT {prefix}saga_locks_pkey PRIMARY KEY (resource)
);

-- On a participant: what it has done for a step, and what it answered.
CREATE TABLE {schema}{prefix}saga_barrier (
  saga_id text NOT NULL,
  step text NOT NULL,
  state text NOT NULL,
  round_no bigint NOT NULL,
  code text NOT NULL,
  reply text NOT NULL,
  created_at timestamptz NOT NULL,
  CONSTRAINT {prefix}saga_barrier_pkey PRIMARY KEY (saga_id, step),
  CONSTRAINT barrier_state_is_known CHECK (state IN ('open', 'done', 'refused', 'undone'))
);

-- A reply that was acknowledged must survive a crash, also when it led to no event. The function of
-- the inbox raises synchronous_commit for the transaction.
CREATE TRIGGER {prefix}saga_instances_before_write
  BEFORE INSERT OR UPDATE ON {schema}{prefix}saga_instances
  FOR EACH ROW
  EXECUTE FUNCTION {schema}{prefix}inbox_receipts_before_insert();
