-- Deletes all excerpts of failed attempts.
--
-- Locks: this table only.
DROP TABLE IF EXISTS {prefix}outbox_excerpts;
