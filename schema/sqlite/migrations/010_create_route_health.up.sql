-- The health of routes, and the history of their configuration. Relays write both outside the
-- transactions that deliver events.
--
-- Locks: creates new tables only.

-- One row per route whose destination is in trouble. A healthy route has no row. `relay` is the relay
-- that reported it last.
CREATE TABLE {prefix}outbox_route_health (
  route TEXT NOT NULL,
  state TEXT NOT NULL,
  code TEXT NOT NULL,
  detail TEXT NOT NULL,
  address TEXT NOT NULL,
  relay TEXT NOT NULL,
  since TEXT NOT NULL,
  next_probe_at TEXT,
  reported_at TEXT NOT NULL,
  PRIMARY KEY (route),
  CONSTRAINT route_health_state_is_known CHECK (state IN ('down', 'failing', 'throttled'))
) STRICT, WITHOUT ROWID;

-- One row per change of the configured routes. `routes` is a JSON array with each route's name, masked
-- address and filter. It applies to the events that were routed from started_at until the next row.
CREATE TABLE {prefix}outbox_route_history (
  started_at TEXT NOT NULL,
  relay TEXT NOT NULL,
  routes TEXT NOT NULL,
  PRIMARY KEY (started_at, relay)
) STRICT, WITHOUT ROWID;
