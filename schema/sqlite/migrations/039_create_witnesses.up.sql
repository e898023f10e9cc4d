-- Lets Postrider notice that another table has lost its rows, and records the losses that are accepted.
--
-- Oldest version: 0.6.0
-- Locks: the database for writing, for a moment.

-- A row names one row of another table, which cannot end without leaving a trace. `subject` says which
-- table, and what `item` and `detail` mean. See docs/internals/integrity.md.
CREATE TABLE {prefix}outbox_witnesses (
  subject TEXT NOT NULL,
  name TEXT NOT NULL,
  first_seq INTEGER NOT NULL,
  last_seq INTEGER NOT NULL,
  item TEXT NOT NULL,
  detail TEXT NOT NULL,
  noted_at TEXT NOT NULL,
  is_lost INTEGER NOT NULL,
  PRIMARY KEY (subject, name)
) STRICT, WITHOUT ROWID;

-- Applications delete a schedule with a plain DELETE, which leaves no other trace.
CREATE TRIGGER IF NOT EXISTS {prefix}outbox_job_schedules_end_witness
AFTER DELETE ON {prefix}outbox_job_schedules
BEGIN
  DELETE FROM {prefix}outbox_witnesses WHERE subject = 'schedules' AND item = OLD.name;
END;
