-- The results of jobs, and the schedules that applications define in code.
--
-- Locks: creates new tables, and locks outbox_deliveries for a moment to add the foreign key.

-- A result is payload data, so it is not in outbox_deliveries, which the role `monitor` can read.
CREATE TABLE IF NOT EXISTS {prefix}outbox_job_results (
  delivery_id CHAR(36) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  result MEDIUMTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  PRIMARY KEY (delivery_id),
  CONSTRAINT {prefix}outbox_job_results_delivery_id_fkey FOREIGN KEY (delivery_id)
    REFERENCES {prefix}outbox_deliveries (id) ON DELETE CASCADE
) ENGINE = InnoDB;

-- Slots up to decided_until have run or were skipped, and workers look at the row again at next_at.
-- declared_until is set if workers declare the schedule, and they keep moving it ahead. problem says
-- why the schedule cannot run.
CREATE TABLE IF NOT EXISTS {prefix}outbox_job_schedules (
  name VARCHAR(255) NOT NULL,
  cron VARCHAR(256) NOT NULL,
  time_zone VARCHAR(255) NOT NULL,
  job VARCHAR(255) NOT NULL,
  queue VARCHAR(255) NOT NULL,
  options MEDIUMTEXT NOT NULL,
  payload MEDIUMTEXT NOT NULL,
  decided_until DATETIME(6) NOT NULL,
  next_at DATETIME(6) NOT NULL,
  declared_until DATETIME(6) NULL,
  paused_at DATETIME(6) NULL,
  last_slot_at DATETIME(6) NULL,
  last_job_id VARCHAR(36) NULL,
  problem TEXT NULL,
  PRIMARY KEY (name),
  KEY {prefix}outbox_job_schedules_next_idx (next_at),
  CONSTRAINT {prefix}outbox_job_schedules_name CHECK (name <> ''),
  CONSTRAINT {prefix}outbox_job_schedules_options_size CHECK (octet_length(options) <= 65536),
  CONSTRAINT {prefix}outbox_job_schedules_payload_size CHECK (octet_length(payload) <= 65536)
) ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_0900_bin;
