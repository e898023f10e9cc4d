-- Removes all replays, including unfinished ones. Their events and audit records stay.
--
-- Locks: other writers of the file wait for its one short transaction.
DROP TABLE {prefix}outbox_replays;
