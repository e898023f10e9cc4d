-- Sagas: the tables of orchestrators, and the barrier of participants.
--
-- Locks: creates new tables only.

-- The graph of each definition, so that operators need none of the application's code.
CREATE TABLE {prefix}saga_definitions (
  fingerprint TEXT NOT NULL,
  saga TEXT NOT NULL,
  version INTEGER NOT NULL,
  graph TEXT NOT NULL,
  PRIMARY KEY (fingerprint)
);

-- One row per run. progress is JSON: steps, timers and held messages. A finished row stays until it
-- is purged, so that late messages are recognised.
CREATE TABLE {prefix}saga_instances (
  id TEXT NOT NULL,
  saga TEXT NOT NULL,
  version INTEGER NOT NULL,
  fingerprint TEXT NOT NULL,
  saga_key TEXT NOT NULL,
  parent_id TEXT,
  state TEXT NOT NULL,
  saga_data TEXT NOT NULL,
  progress TEXT NOT NULL,
  failure_code TEXT NOT NULL,
  stuck_reason TEXT NOT NULL,
  row_version INTEGER NOT NULL,
  started_at TEXT NOT NULL,
  updated_at TEXT NOT NULL,
  next_timer_at TEXT,
  finished_at TEXT,
  PRIMARY KEY (id),
  CONSTRAINT saga_state_is_known CHECK (state IN (
    'running', 'waiting', 'compensating', 'completed', 'compensated', 'undo_failed',
    'needs_decision', 'needs_version', 'cancelled', 'abandoned')),
  CONSTRAINT a_finished_saga_has_its_time CHECK (
    (state IN ('completed', 'compensated', 'cancelled', 'abandoned')) = (finished_at IS NOT NULL)),
  CONSTRAINT a_finished_saga_has_no_timer CHECK (finished_at IS NULL OR next_timer_at IS NULL)
);

CREATE INDEX {prefix}saga_instances_started_idx
  ON {prefix}saga_instances (started_at, id);

CREATE INDEX {prefix}saga_instances_finished_idx
  ON {prefix}saga_instances (finished_at)
  WHERE finished_at IS NOT NULL;

-- The instance that has a key now. It is claimed before the instance is written.
CREATE TABLE {prefix}saga_keys (
  saga TEXT NOT NULL,
  saga_key TEXT NOT NULL,
  instance_id TEXT NOT NULL,
  PRIMARY KEY (saga, saga_key)
);

-- Append only. Holds no payloads.
CREATE TABLE {prefix}saga_history (
  instance_id TEXT NOT NULL,
  seq INTEGER NOT NULL,
  recorded_at TEXT NOT NULL,
  what TEXT NOT NULL,
  step TEXT NOT NULL,
  note TEXT NOT NULL,
  actor TEXT NOT NULL,
  PRIMARY KEY (instance_id, seq)
);

-- Semantic locks, released in the transaction that finishes their saga.
CREATE TABLE {prefix}saga_locks (
  resource TEXT NOT NULL,
  instance_id TEXT NOT NULL,
  since TEXT NOT NULL,
  PRIMARY KEY (resource)
);

-- On a participant: what it has done for a step, and what it answered.
CREATE TABLE {prefix}saga_barrier (
  saga_id TEXT NOT NULL,
  step TEXT NOT NULL,
  state TEXT NOT NULL,
  round_no INTEGER NOT NULL,
  code TEXT NOT NULL,
  reply TEXT NOT NULL,
  created_at TEXT NOT NULL,
  PRIMARY KEY (saga_id, step),
  CONSTRAINT barrier_state_is_known CHECK (state IN ('open', 'done', 'refused', 'undone'))
);
