-- Locks: outbox_deliveries, for a moment.
ALTER TABLE {prefix}outbox_deliveries
  DROP KEY IF EXISTS {prefix}outbox_deliveries_line_idx;

ALTER TABLE {prefix}outbox_deliveries
  DROP COLUMN IF EXISTS open_route;
