-- Records the application's own outbox tables that `migrate --adopt` has adopted, and accepts
-- events as ORMs write them.
--
-- Locks: creates new objects only; other writers of the file wait for its short transaction.
--
-- method is 'mark', 'delete' or 'trigger'. mapping lists the columns, as the option --map does.
CREATE TABLE {prefix}outbox_adoptions (
  table_name TEXT NOT NULL PRIMARY KEY,
  method TEXT NOT NULL,
  mapping TEXT NOT NULL
) STRICT, WITHOUT ROWID;

-- Unsent rows of adopted tables that the relay leaves alone. problem says why a row is not a valid
-- event. It is NULL for a row that was there before the adoption.
CREATE TABLE {prefix}outbox_adoption_skips (
  table_name TEXT NOT NULL,
  row_key TEXT NOT NULL,
  problem TEXT,
  PRIMARY KEY (table_name, row_key)
) STRICT, WITHOUT ROWID;

-- NULL in a column that has a default means the default. An id may be in upper case, and may lack
-- its hyphens. A time may be in any form that SQLite reads, or in seconds or milliseconds since 1970.
--
-- A trigger cannot change NEW, so this one inserts a corrected row in place of the given one. It
-- fires only for rows that a constraint would refuse.
CREATE TRIGGER {prefix}outbox_events_normalize
BEFORE INSERT ON {prefix}outbox_events
WHEN NEW.id IS NULL OR NEW.content_type IS NULL OR NEW.created_at IS NULL
  OR length(NEW.id) = 32 OR NEW.id <> lower(NEW.id)
  OR (NEW.created_at NOT GLOB '????-??-??T??:??:??.??????Z'
    AND (julianday(NEW.created_at) IS NOT NULL OR CAST(NEW.created_at AS REAL) >= 1e9))
  OR CAST(NEW.available_at AS REAL) >= 1e9
BEGIN
  INSERT INTO {prefix}outbox_events (
    seq, id, aggregate_type, aggregate_id, aggregate_version, type, content_type, available_at,
    created_at, routed_at, headers, payload, payload_bytes)
  SELECT
    nullif(NEW.seq, -1),
    lower(CASE length(given.id)
      WHEN 32 THEN printf('%s-%s-%s-%s-%s', substr(given.id, 1, 8), substr(given.id, 9, 4),
        substr(given.id, 13, 4), substr(given.id, 17, 4), substr(given.id, 21))
      ELSE given.id
    END),
    NEW.aggregate_type, NEW.aggregate_id, NEW.aggregate_version, NEW.type,
    coalesce(NEW.content_type, 'application/json'),
    CASE
      WHEN given.available >= 1e9 THEN coalesce(
        strftime('%Y-%m-%dT%H:%M:%f000Z',
          given.available / iif(given.available >= 1e11, 1000, 1), 'unixepoch'),
        'out of range')
      ELSE NEW.available_at
    END,
    CASE
      WHEN NEW.created_at GLOB '????-??-??T??:??:??.??????Z' THEN NEW.created_at
      WHEN given.created >= 1e9 THEN coalesce(
        strftime('%Y-%m-%dT%H:%M:%f000Z',
          given.created / iif(given.created >= 1e11, 1000, 1), 'unixepoch'),
        'out of range')
      ELSE coalesce(
        strftime('%Y-%m-%dT%H:%M:%f000Z', coalesce(NEW.created_at, 'now')), NEW.created_at)
    END,
    NEW.routed_at, NEW.headers, NEW.payload, NEW.payload_bytes
  FROM (
    SELECT
      coalesce(NEW.id, printf('%012x7%03x%x%03x%012x',
        CAST(strftime('%s', 'now') AS INTEGER) * 1000
          + CAST(substr(strftime('%f', 'now'), 4) AS INTEGER),
        random() & 4095, 8 + (random() & 3), random() & 4095, random() & 281474976710655)) AS id,
      CAST(NEW.created_at AS REAL) AS created,
      CAST(NEW.available_at AS REAL) AS available) AS given;
  SELECT RAISE(IGNORE);
END;
