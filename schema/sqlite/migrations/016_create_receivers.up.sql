-- What each running `postrider receive` reports about itself. It deletes its row when it stops.
--
-- Locks: creates a new table only.
CREATE TABLE {prefix}inbox_receivers (
  id TEXT NOT NULL,
  consumer TEXT NOT NULL,
  queue TEXT NOT NULL,
  process TEXT NOT NULL,
  state TEXT NOT NULL,
  detail TEXT NOT NULL,
  since TEXT NOT NULL,
  undelivered INTEGER,
  processed INTEGER NOT NULL,
  duplicates INTEGER NOT NULL,
  failed INTEGER NOT NULL,
  mean_duration_ms INTEGER,
  reported_at TEXT NOT NULL,
  PRIMARY KEY (id)
) STRICT, WITHOUT ROWID;
