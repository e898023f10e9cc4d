-- The background work that is failing in the relays, so that `check` sees it from any host.
--
-- Locks: creates a new table only.

-- A relay replaces its rows while anything fails, and deletes them afterwards. A row that has not been
-- reported again for a minute belongs to a relay that has crashed. needs_operator is 0 or 1.
CREATE TABLE {schema}{prefix}outbox_service_failures (
  service text NOT NULL,
  relay text NOT NULL,
  detail text NOT NULL,
  needs_operator bigint NOT NULL,
  since timestamptz NOT NULL,
  reported_at timestamptz NOT NULL,
  CONSTRAINT {prefix}outbox_service_failures_pkey PRIMARY KEY (service, relay)
);
