-- The background work that is failing in the relays, so that `check` sees it from any host.
--
-- Locks: creates a new table only.

-- A relay replaces its rows while anything fails, and deletes them afterwards. A row that has not been
-- reported again for a minute belongs to a relay that has crashed. needs_operator is 0 or 1.
CREATE TABLE {prefix}outbox_service_failures (
  service TEXT NOT NULL,
  relay TEXT NOT NULL,
  detail TEXT NOT NULL,
  needs_operator INTEGER NOT NULL,
  since TEXT NOT NULL,
  reported_at TEXT NOT NULL,
  PRIMARY KEY (service, relay)
) STRICT, WITHOUT ROWID;
