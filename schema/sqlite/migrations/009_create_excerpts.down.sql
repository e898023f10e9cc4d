-- Deletes all excerpts of failed attempts.
--
-- Locks: this table only.
DROP TABLE {prefix}outbox_excerpts;
