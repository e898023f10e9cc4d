-- Removes the registered settings. Workers and receivers then apply no retention.
--
-- Locks: this table only.
DROP TABLE IF EXISTS {prefix}outbox_housekeeping;
