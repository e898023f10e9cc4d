-- The background work that is failing in the relays, so that `check` sees it from any host.
--
-- Locks: creates a new table only.

-- A relay replaces its rows while anything fails, and deletes them afterwards. A row that has not been
-- reported again for a minute belongs to a relay that has crashed. needs_operator is 0 or 1.
CREATE TABLE IF NOT EXISTS {prefix}outbox_service_failures (
  service VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  relay VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  detail TEXT CHARACTER SET utf8mb4 NOT NULL,
  needs_operator BIGINT NOT NULL,
  since DATETIME(6) NOT NULL,
  reported_at DATETIME(6) NOT NULL,
  PRIMARY KEY (service, relay)
) ENGINE = InnoDB;
