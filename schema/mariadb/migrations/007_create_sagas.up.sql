-- Sagas: the tables of orchestrators, and the barrier of participants.
--
-- Locks: creates new tables only.
-- Free text and JSON are binary, so that the character set of a session cannot change them.

-- The graph of each definition, so that operators need none of the application's code.
CREATE TABLE IF NOT EXISTS {prefix}saga_definitions (
  fingerprint VARCHAR(255) NOT NULL,
  saga VARCHAR(255) NOT NULL,
  version BIGINT NOT NULL,
  graph LONGBLOB NOT NULL,
  PRIMARY KEY (fingerprint)
) ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin;

-- One row per run. progress is JSON: steps, timers and held messages. A finished row stays until it
-- is purged, so that late messages are recognised.
CREATE TABLE IF NOT EXISTS {prefix}saga_instances (
  id VARCHAR(255) NOT NULL,
  saga VARCHAR(255) NOT NULL,
  version BIGINT NOT NULL,
  fingerprint VARCHAR(255) NOT NULL,
  saga_key VARBINARY(255) NOT NULL,
  parent_id VARCHAR(255),
  state VARCHAR(255) NOT NULL,
  saga_data LONGBLOB NOT NULL,
  progress LONGBLOB NOT NULL,
  failure_code VARBINARY(255) NOT NULL,
  stuck_reason VARCHAR(255) NOT NULL,
  row_version BIGINT NOT NULL,
  started_at DATETIME(6) NOT NULL,
  updated_at DATETIME(6) NOT NULL,
  next_timer_at DATETIME(6),
  finished_at DATETIME(6),
  PRIMARY KEY (id),
  KEY {prefix}saga_instances_started_idx (started_at, id),
  KEY {prefix}saga_instances_finished_idx (finished_at),
  CONSTRAINT saga_state_is_known CHECK (state IN (
    'running', 'waiting', 'compensating', 'completed', 'compensated', 'undo_failed',
    'needs_decision', 'needs_version', 'cancelled', 'abandoned')),
  CONSTRAINT a_finished_saga_has_its_time CHECK (
    (state IN ('completed', 'compensated', 'cancelled', 'abandoned')) = (finished_at IS NOT NULL)),
  CONSTRAINT a_finished_saga_has_no_timer CHECK (finished_at IS NULL OR next_timer_at IS NULL)
) ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin;

-- The instance that has a key now. It is claimed before the instance is written.
CREATE TABLE IF NOT EXISTS {prefix}saga_keys (
  saga VARCHAR(255) NOT NULL,
  saga_key VARBINARY(255) NOT NULL,
  instance_id VARCHAR(255) NOT NULL,
  PRIMARY KEY (saga, saga_key)
) ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin;

-- Append only. Holds no payloads.
CREATE TABLE IF NOT EXISTS {prefix}saga_history (
  instance_id VARCHAR(255) NOT NULL,
  seq BIGINT NOT NULL,
  recorded_at DATETIME(6) NOT NULL,
  what VARCHAR(255) NOT NULL,
  step VARCHAR(255) NOT NULL,
  note LONGBLOB NOT NULL,
  actor VARBINARY(255) NOT NULL,
  PRIMARY KEY (instance_id, seq)
) ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin;

-- Semantic locks, released in the transaction that finishes their saga.
CREATE TABLE IF NOT EXISTS {prefix}saga_locks (
  resource VARBINARY(255) NOT NULL,
  instance_id VARCHAR(255) NOT NULL,
  since DATETIME(6) NOT NULL,
  PRIMARY KEY (resource)
) ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin;

-- On a participant: what it has done for a step, and what it answered.
CREATE TABLE IF NOT EXISTS {prefix}saga_barrier (
  saga_id VARCHAR(255) NOT NULL,
  step VARCHAR(255) NOT NULL,
  state VARCHAR(255) NOT NULL,
  round_no BIGINT NOT NULL,
  code LONGBLOB NOT NULL,
  reply LONGBLOB NOT NULL,
  created_at DATETIME(6) NOT NULL,
  PRIMARY KEY (saga_id, step),
  CONSTRAINT barrier_state_is_known CHECK (state IN ('open', 'done', 'refused', 'undone'))
) ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin;
