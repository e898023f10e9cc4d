-- Reserved events stay owed, so the relays make their jobs again.
--
-- Locks: the database, for a moment.
DROP TABLE {prefix}outbox_reservations;

DROP TABLE {prefix}outbox_subscribers;
