-- Deletes all excerpts of failed attempts.
--
-- Locks: this table only.
DROP TABLE {schema}{prefix}outbox_excerpts;
