-- What each running `postrider receive` reports about itself. It deletes its row when it stops.
--
-- Locks: creates a new table only.
CREATE TABLE {schema}{prefix}inbox_receivers (
  id text NOT NULL,
  consumer text NOT NULL,
  queue text NOT NULL,
  process text NOT NULL,
  state text NOT NULL,
  detail text NOT NULL,
  since timestamptz NOT NULL,
  undelivered bigint,
  processed bigint NOT NULL,
  duplicates bigint NOT NULL,
  failed bigint NOT NULL,
  mean_duration_ms bigint,
  reported_at timestamptz NOT NULL,
  CONSTRAINT {prefix}inbox_receivers_pkey PRIMARY KEY (id)
);
