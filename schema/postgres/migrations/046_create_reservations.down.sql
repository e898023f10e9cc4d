-- Reserved events stay owed, so the relays make their jobs again.
--
-- Locks: outbox_subscribers and outbox_reservations, for a moment.
DROP TABLE {schema}{prefix}outbox_reservations;

DROP TABLE {schema}{prefix}outbox_subscribers;
