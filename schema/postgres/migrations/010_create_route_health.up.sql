-- The health of routes, and the history of their configuration. Relays write both outside the
-- transactions that deliver events.
--
-- Locks: creates new tables only.

-- One row per route whose destination is in trouble. A healthy route has no row. `relay` is the relay
-- that reported it last.
CREATE TABLE {schema}{prefix}outbox_route_health (
  route text NOT NULL,
  state text NOT NULL,
  code text NOT NULL,
  detail text NOT NULL,
  address text NOT NULL,
  relay text NOT NULL,
  since timestamptz NOT NULL,
  next_probe_at timestamptz,
  reported_at timestamptz NOT NULL,
  CONSTRAINT {prefix}outbox_route_health_pkey PRIMARY KEY (route),
  CONSTRAINT route_health_state_is_known CHECK (state IN ('down', 'failing', 'throttled'))
);

-- One row per change of the configured routes. `routes` is a JSON array with each route's name, masked
-- address and filter. It applies to the events that were routed from started_at until the next row.
CREATE TABLE {schema}{prefix}outbox_route_history (
  started_at timestamptz NOT NULL,
  relay text NOT NULL,
  routes text NOT NULL,
  CONSTRAINT {prefix}outbox_route_history_pkey PRIMARY KEY (started_at, relay)
);
