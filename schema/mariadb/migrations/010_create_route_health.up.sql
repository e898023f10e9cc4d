-- The health of routes, and the history of their configuration. Relays write both outside the
-- transactions that deliver events.
--
-- Locks: creates new tables only.

-- One row per route whose destination is in trouble. A healthy route has no row. `relay` is the relay
-- that reported it last.
CREATE TABLE IF NOT EXISTS {prefix}outbox_route_health (
  route VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  state VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  code VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  detail TEXT CHARACTER SET utf8mb4 NOT NULL,
  address TEXT CHARACTER SET utf8mb4 NOT NULL,
  relay VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  since DATETIME(6) NOT NULL,
  next_probe_at DATETIME(6),
  reported_at DATETIME(6) NOT NULL,
  PRIMARY KEY (route),
  CONSTRAINT route_health_state_is_known CHECK (state IN ('down', 'failing', 'throttled'))
) ENGINE = InnoDB;

-- One row per change of the configured routes. `routes` is a JSON array with each route's name, masked
-- address and filter. It applies to the events that were routed from started_at until the next row.
CREATE TABLE IF NOT EXISTS {prefix}outbox_route_history (
  started_at DATETIME(6) NOT NULL,
  relay VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  routes MEDIUMTEXT CHARACTER SET utf8mb4 NOT NULL,
  PRIMARY KEY (started_at, relay)
) ENGINE = InnoDB;
