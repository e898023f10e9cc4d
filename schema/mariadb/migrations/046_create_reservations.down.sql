-- Reserved events stay owed, so the relays make their jobs again.
--
-- Locks: outbox_subscribers and outbox_reservations, for a moment.
DROP TABLE IF EXISTS {prefix}outbox_reservations;

DROP TABLE IF EXISTS {prefix}outbox_subscribers;
