-- The routes that C++ apps, and the relays beside them, store for each other.
--
-- Oldest version: 0.3.0
-- Locks: creates a new table only.

-- The first app writes the only row, whose id is 1. `routes` is a JSON object with the routes of each
-- owner, without their destinations.
CREATE TABLE IF NOT EXISTS {prefix}outbox_stored_routes (
  id INT NOT NULL,
  routes MEDIUMTEXT CHARACTER SET utf8mb4 NOT NULL,
  PRIMARY KEY (id)
) ENGINE = InnoDB;
