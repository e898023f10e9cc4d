-- Lets a poll for due deliveries skip those that are blocked, due later or of another route.
--
-- Locks: outbox_deliveries for a moment at the start and the end of each statement. Reads and writes
-- go on while the index is built.

-- open_route is the route as long as the delivery blocks its ordering key.
ALTER TABLE {prefix}outbox_deliveries
  ADD COLUMN open_route VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_0900_bin
    AS (IF(
      kind = 'publish'
        AND current = 1
        AND (status IN ('pending', 'dispatched') OR (status = 'failed' AND on_failed = 'halt')),
      route,
      NULL)) VIRTUAL;

ALTER TABLE {prefix}outbox_deliveries
  ADD KEY {prefix}outbox_deliveries_line_idx (open_route, ordering_key, event_seq);
