-- Locks: outbox_deliveries, for a moment.
ALTER TABLE {prefix}outbox_deliveries
  DROP KEY {prefix}outbox_deliveries_line_idx;

ALTER TABLE {prefix}outbox_deliveries
  DROP COLUMN open_route;
