-- What the destination or the handler said at the latest failed attempt of an event on a route. It
-- is written only where `keep_excerpts` is set.
--
-- Locks: creates a new table only. It has no foreign key, which would slow down the deletion of
-- events; a purge deletes the excerpts of events that are gone.
CREATE TABLE {schema}{prefix}outbox_excerpts (
  event_seq bigint NOT NULL,
  route text NOT NULL,
  event_id text NOT NULL,
  failed_at timestamptz NOT NULL,
  code text NOT NULL,
  excerpt text NOT NULL,
  CONSTRAINT {prefix}outbox_excerpts_pkey PRIMARY KEY (event_seq, route)
);
