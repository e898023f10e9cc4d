-- Forgets versions and stored messages. Their brokers have no copy: see `postrider inbox status` first.
--
-- Locks: the two tables only.
DROP TABLE IF EXISTS {prefix}inbox_versions;

DROP TABLE IF EXISTS {prefix}inbox_messages;
