-- Records which process has which definition of a route.
--
-- Oldest version: 0.5.0
-- Locks: outbox_stored_routes, for a moment.

-- `process` is the name under which the process takes leases. It counts as running until `ended_at` is
-- set, for as long as it holds a lease or `expires_at` has not passed. `destination` is only a digest.
CREATE TABLE IF NOT EXISTS {prefix}outbox_route_holders (
  process VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  route VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  destination VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  definition MEDIUMTEXT CHARACTER SET utf8mb4 NOT NULL,
  started_at DATETIME(6) NOT NULL,
  last_seen_at DATETIME(6) NOT NULL,
  expires_at DATETIME(6) NOT NULL,
  ended_at DATETIME(6),
  PRIMARY KEY (process, route)
) ENGINE = InnoDB;

-- A JSON object with what has to be remembered of each route, such as its former names. It is not a
-- part of `routes`, from which version 0.5.0 drops the fields that it does not know.
ALTER TABLE {prefix}outbox_stored_routes
  ADD COLUMN IF NOT EXISTS states MEDIUMTEXT CHARACTER SET utf8mb4,
  ALGORITHM = INSTANT;
