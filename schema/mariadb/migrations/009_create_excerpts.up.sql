-- What the destination or the handler said at the latest failed attempt of an event on a route. It
-- is written only where `keep_excerpts` is set.
--
-- Locks: creates a new table only. It has no foreign key, which would slow down the deletion of
-- events; a purge deletes the excerpts of events that are gone.
CREATE TABLE IF NOT EXISTS {prefix}outbox_excerpts (
  event_seq BIGINT NOT NULL,
  route VARCHAR(255) NOT NULL,
  event_id CHAR(36) NOT NULL,
  failed_at DATETIME(6) NOT NULL,
  code TEXT NOT NULL,
  excerpt TEXT NOT NULL,
  PRIMARY KEY (event_seq, route)
) ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;
