-- Finds the dead letters that hold up their serial keys.
--
-- Oldest version: 0.6.0
-- Locks: outbox_deliveries for a moment at the start and the end of each statement. Reads and writes
-- go on while the index is built.
ALTER TABLE {prefix}outbox_deliveries
  ADD COLUMN IF NOT EXISTS halted_serial_key VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin
    AS (IF(status = 'failed' AND on_failed = 'halt' AND current = 1, serial_key, NULL)) VIRTUAL,
  LOCK = NONE;

ALTER TABLE {prefix}outbox_deliveries
  ADD KEY IF NOT EXISTS {prefix}outbox_jobs_halted_idx (halted_serial_key, queue, event_seq),
  ALGORITHM = INPLACE, LOCK = NONE;
