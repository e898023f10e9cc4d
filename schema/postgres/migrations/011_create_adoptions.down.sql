-- Forgets which tables are adopted. Release them first, with `postrider migrate --release`.
--
-- Locks: outbox_events exclusively, for a moment; it waits for open transactions of writers.
DROP TRIGGER IF EXISTS {prefix}outbox_events_before_forward ON {schema}{prefix}outbox_events;

DROP TABLE {schema}{prefix}outbox_adoption_skips;

DROP TABLE {schema}{prefix}outbox_adoptions;
