-- Schedules, and the slots that have run.
--
-- Locks: creates new tables only.

-- One row per schedule that was ever seen. decided_until is what relays compare before they run a
-- slot: of those that read the same one, the first to change it runs.
CREATE TABLE IF NOT EXISTS {prefix}outbox_schedules (
  name VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  cron TEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  time_zone TEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  type TEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  missed VARCHAR(10) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  most_missed SMALLINT NOT NULL,
  definition_hash TEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  decided_until DATETIME(6) NOT NULL,
  last_slot_at DATETIME(6) NULL,
  last_event_id CHAR(36) CHARACTER SET ascii COLLATE ascii_bin NULL,
  paused_at DATETIME(6) NULL,
  paused_by TEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NULL,
  reason TEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL DEFAULT '',
  created_at DATETIME(6) NOT NULL,
  PRIMARY KEY (name),
  CONSTRAINT name_is_not_empty CHECK (name <> ''),
  CONSTRAINT missed_is_known CHECK (missed IN ('skip', 'one', 'all')),
  CONSTRAINT most_missed_is_1_to_100 CHECK (most_missed BETWEEN 1 AND 100),
  CONSTRAINT a_run_has_its_event CHECK ((last_slot_at IS NULL) = (last_event_id IS NULL)),
  CONSTRAINT somebody_paused_it CHECK ((paused_at IS NULL) = (paused_by IS NULL))
) ENGINE = InnoDB;

-- A slot runs once, whatever relays believe.
CREATE TABLE IF NOT EXISTS {prefix}outbox_schedule_slots (
  schedule VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  slot_at DATETIME(6) NOT NULL,
  event_id CHAR(36) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  fired_at DATETIME(6) NOT NULL,
  PRIMARY KEY (schedule, slot_at),
  CONSTRAINT {prefix}outbox_schedule_slots_schedule_fkey FOREIGN KEY (schedule)
    REFERENCES {prefix}outbox_schedules (name) ON DELETE CASCADE
) ENGINE = InnoDB;
