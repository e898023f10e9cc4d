-- The routes that C++ apps, and the relays beside them, store for each other.
--
-- Oldest version: 0.3.0
-- Locks: creates a new table only.

-- The first app writes the only row, whose id is 1. `routes` is a JSON object with the routes of each
-- owner, without their destinations.
CREATE TABLE {schema}{prefix}outbox_stored_routes (
  id integer NOT NULL,
  routes text NOT NULL,
  CONSTRAINT {prefix}outbox_stored_routes_pkey PRIMARY KEY (id)
);
