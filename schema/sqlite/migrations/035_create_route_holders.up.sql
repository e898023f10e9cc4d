-- Records which process has which definition of a route.
--
-- Oldest version: 0.5.0
-- Locks: the database for writing, for a moment.

-- `process` is the name under which the process takes leases. It counts as running until `ended_at` is
-- set, for as long as it holds a lease or `expires_at` has not passed. `destination` is only a digest.
CREATE TABLE {prefix}outbox_route_holders (
  process TEXT NOT NULL,
  route TEXT NOT NULL,
  destination TEXT NOT NULL,
  definition TEXT NOT NULL,
  started_at TEXT NOT NULL,
  last_seen_at TEXT NOT NULL,
  expires_at TEXT NOT NULL,
  ended_at TEXT,
  PRIMARY KEY (process, route)
) STRICT, WITHOUT ROWID;

-- A JSON object with what has to be remembered of each route, such as its former names. It is not a
-- part of `routes`, from which version 0.5.0 drops the fields that it does not know.
ALTER TABLE {prefix}outbox_stored_routes ADD COLUMN states TEXT;
