-- Keeps a job that takes over a unique key from blocking the other jobs of its name.
--
-- Oldest version: 0.3.0
-- Locks: outbox_deliveries for a moment at the start and the end. Reads and writes go on while the
-- index is built.

-- When a key is used again, InnoDB locks the gaps on both sides of it until the commit. The gap before
-- a name's lowest key was where all its new and finished jobs go, whose key is NULL. In this order,
-- those come last, and the only gap beside a key is before the oldest of them.
ALTER TABLE {prefix}outbox_deliveries
  DROP KEY {prefix}outbox_jobs_unique_key,
  ADD UNIQUE KEY {prefix}outbox_jobs_unique_key (open_unique_key DESC, job),
  ALGORITHM = INPLACE, LOCK = NONE;
