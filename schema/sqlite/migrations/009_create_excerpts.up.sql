-- What the destination or the handler said at the latest failed attempt of an event on a route. It
-- is written only where `keep_excerpts` is set.
--
-- Locks: creates a new table only. It has no foreign key, which would slow down the deletion of
-- events; a purge deletes the excerpts of events that are gone.
CREATE TABLE {prefix}outbox_excerpts (
  event_seq INTEGER NOT NULL,
  route TEXT NOT NULL,
  event_id TEXT NOT NULL,
  failed_at TEXT NOT NULL,
  code TEXT NOT NULL,
  excerpt TEXT NOT NULL,
  PRIMARY KEY (event_seq, route)
) STRICT;
