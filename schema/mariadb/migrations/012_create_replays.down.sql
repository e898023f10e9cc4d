-- Removes all replays, including unfinished ones. Their events and audit records stay.
--
-- Locks: this table only.
DROP TABLE IF EXISTS {prefix}outbox_replays;
