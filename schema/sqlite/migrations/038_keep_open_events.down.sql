-- Locks: other writers of the file wait for its one short transaction.
DROP TRIGGER IF EXISTS {prefix}outbox_events_keep_open;

CREATE TEMP TABLE {prefix}outbox_route_gaps_copy AS
SELECT route, first_seq, last_seq, discarded_at FROM {prefix}outbox_route_gaps;

DROP TABLE {prefix}outbox_route_gaps;

CREATE TABLE {prefix}outbox_route_gaps (
  route TEXT NOT NULL,
  first_seq INTEGER NOT NULL,
  last_seq INTEGER NOT NULL,
  discarded_at TEXT NOT NULL,
  PRIMARY KEY (route, discarded_at)
) STRICT, WITHOUT ROWID;

INSERT INTO {prefix}outbox_route_gaps (route, first_seq, last_seq, discarded_at)
SELECT route, first_seq, last_seq, discarded_at FROM {prefix}outbox_route_gaps_copy;

DROP TABLE {prefix}outbox_route_gaps_copy;
