-- Forgets which tables are adopted. Release them first, with `postrider migrate --release`.
DROP TRIGGER IF EXISTS {prefix}outbox_events_normalize;

DROP TABLE {prefix}outbox_adoption_skips;

DROP TABLE {prefix}outbox_adoptions;
