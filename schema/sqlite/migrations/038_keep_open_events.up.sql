-- Keeps the events of waiting jobs, open deliveries and dead letters from a script's DELETE, and puts
-- the key of outbox_route_gaps first.
--
-- Oldest version: 0.6.0
-- Locks: other writers of the file wait for its one short transaction.

-- The foreign key does this only on connections that have switched foreign keys on.
CREATE TRIGGER IF NOT EXISTS {prefix}outbox_events_keep_open
BEFORE DELETE ON {prefix}outbox_events
WHEN EXISTS (
    SELECT 1
    FROM {prefix}outbox_deliveries AS d
    WHERE d.event_seq = OLD.seq AND (d.finished_at IS NULL OR (d.status = 'failed' AND d.current = 1)))
BEGIN
  SELECT RAISE(ABORT, 'a job, an open delivery or a dead letter needs this event: delete events with postrider purge');
END;

-- The integrity check of SQLite 3.40 reports damage in a sound table WITHOUT ROWID whose key columns do
-- not come first. The table is not renamed, because a broken view of the application would prevent that.
CREATE TEMP TABLE {prefix}outbox_route_gaps_copy AS
SELECT route, discarded_at, first_seq, last_seq FROM {prefix}outbox_route_gaps;

DROP TABLE {prefix}outbox_route_gaps;

-- The events that the route was owed between these two were discarded, because it was retired.
CREATE TABLE {prefix}outbox_route_gaps (
  route TEXT NOT NULL,
  discarded_at TEXT NOT NULL,
  first_seq INTEGER NOT NULL,
  last_seq INTEGER NOT NULL,
  PRIMARY KEY (route, discarded_at)
) STRICT, WITHOUT ROWID;

INSERT INTO {prefix}outbox_route_gaps (route, discarded_at, first_seq, last_seq)
SELECT route, discarded_at, first_seq, last_seq FROM {prefix}outbox_route_gaps_copy;

DROP TABLE {prefix}outbox_route_gaps_copy;
