-- Forgets versions and stored messages. Their brokers have no copy: see `postrider inbox status` first.
--
-- Locks: the two tables only.
DROP TABLE {schema}{prefix}inbox_versions;

DROP TABLE {schema}{prefix}inbox_messages;
