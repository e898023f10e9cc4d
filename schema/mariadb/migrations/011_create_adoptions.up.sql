-- Records the application's own outbox tables that `migrate --adopt` has adopted, and accepts
-- events as ORMs write them.
--
-- Locks: outbox_events, for a moment, once the transactions that use it have ended.
--
-- method is 'mark', 'delete' or 'trigger'. mapping lists the columns, as the option --map does.
CREATE TABLE IF NOT EXISTS {prefix}outbox_adoptions (
  table_name VARCHAR(64) NOT NULL,
  method VARCHAR(16) NOT NULL,
  mapping TEXT NOT NULL,
  PRIMARY KEY (table_name)
) ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;

-- Unsent rows of adopted tables that the relay leaves alone. problem says why a row is not a valid
-- event. It is NULL for a row that was there before the adoption.
CREATE TABLE IF NOT EXISTS {prefix}outbox_adoption_skips (
  table_name VARCHAR(64) NOT NULL,
  row_key VARBINARY(2048) NOT NULL,
  problem TEXT NULL,
  PRIMARY KEY (table_name, row_key)
) ENGINE = InnoDB ROW_FORMAT = DYNAMIC CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;

-- NULL in a column that has a default means the default. An id may be in upper case, and may lack
-- its hyphens.
CREATE OR REPLACE TRIGGER {prefix}outbox_events_normalize
BEFORE INSERT ON {prefix}outbox_events
FOR EACH ROW PRECEDES {prefix}outbox_events_before_insert
SET
  NEW.id = lower(CASE
    WHEN NEW.id IS NULL THEN concat(
      insert(lpad(hex(cast(unix_timestamp(sysdate(3)) * 1000 AS UNSIGNED)), 12, '0'), 9, 0, '-'),
      '-7', substr(hex(random_bytes(2)), 2), '-', hex(8 + floor(rand() * 4)),
      substr(hex(random_bytes(2)), 2), '-', hex(random_bytes(6)))
    WHEN length(NEW.id) = 32 THEN
      insert(insert(insert(insert(NEW.id, 21, 0, '-'), 17, 0, '-'), 13, 0, '-'), 9, 0, '-')
    ELSE NEW.id
  END),
  NEW.content_type = coalesce(NEW.content_type, 'application/json'),
  NEW.created_at = coalesce(NEW.created_at, utc_timestamp(6));
