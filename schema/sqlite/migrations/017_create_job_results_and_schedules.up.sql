-- The results of jobs, and the schedules that applications define in code.
--
-- Locks: creates new tables only.

-- A result is payload data, so it is not in outbox_deliveries, which the role `monitor` can read.
CREATE TABLE {prefix}outbox_job_results (
  delivery_id TEXT NOT NULL PRIMARY KEY
    REFERENCES {prefix}outbox_deliveries (id) ON DELETE CASCADE,
  result TEXT NOT NULL
) STRICT;

-- Slots up to decided_until have run or were skipped, and workers look at the row again at next_at.
-- declared_until is set if workers declare the schedule, and they keep moving it ahead. problem says
-- why the schedule cannot run.
CREATE TABLE {prefix}outbox_job_schedules (
  name TEXT NOT NULL PRIMARY KEY
    CONSTRAINT name_is_not_empty CHECK (name <> ''),
  cron TEXT NOT NULL,
  time_zone TEXT NOT NULL,
  job TEXT NOT NULL,
  queue TEXT NOT NULL,
  options TEXT NOT NULL
    CONSTRAINT options_have_at_most_64_kib CHECK (length(CAST(options AS BLOB)) <= 65536),
  payload TEXT NOT NULL
    CONSTRAINT payload_has_at_most_64_kib CHECK (length(CAST(payload AS BLOB)) <= 65536),
  decided_until TEXT NOT NULL,
  next_at TEXT NOT NULL,
  declared_until TEXT,
  paused_at TEXT,
  last_slot_at TEXT,
  last_job_id TEXT,
  problem TEXT
) STRICT;

CREATE INDEX {prefix}outbox_job_schedules_next
  ON {prefix}outbox_job_schedules (next_at);
