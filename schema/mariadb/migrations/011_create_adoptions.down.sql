-- Forgets which tables are adopted. Release them first, with `postrider migrate --release`.
--
-- Locks: outbox_events, for a moment, once the transactions that use it have ended.
DROP TRIGGER IF EXISTS {prefix}outbox_events_normalize;

DROP TABLE IF EXISTS {prefix}outbox_adoption_skips;

DROP TABLE IF EXISTS {prefix}outbox_adoptions;
