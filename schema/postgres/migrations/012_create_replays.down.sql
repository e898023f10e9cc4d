-- Removes all replays, including unfinished ones. Their events and audit records stay.
--
-- Locks: this table only.
DROP TABLE {schema}{prefix}outbox_replays;
