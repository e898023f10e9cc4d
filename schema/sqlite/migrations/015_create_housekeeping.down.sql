-- Removes the registered settings. Workers and receivers then apply no retention.
--
-- Locks: other writers of the file wait for its one short transaction.
DROP TABLE {prefix}outbox_housekeeping;
