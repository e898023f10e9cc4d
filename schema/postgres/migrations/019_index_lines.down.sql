-- Locks: outbox_deliveries exclusively, for a moment.
DROP INDEX IF EXISTS {schema}{prefix}outbox_deliveries_time_idx;

DROP INDEX IF EXISTS {schema}{prefix}outbox_deliveries_line_idx;
