-- Takes the JSON functions out of the constraints. SQLite before 3.42 refuses them in a schema when
-- the application sets trusted_schema = OFF, and then cannot read the file at all. The constraints
-- now check the outline of a value, and triggers parse it with json_each, which is always allowed.
--
-- Every existing row passes the new constraints, so they are changed in place, as SQLite's manual
-- describes for ALTER TABLE. Scripts for other tools leave that part out.
--
-- Locks: the database, for a moment.
PRAGMA writable_schema = ON;

UPDATE sqlite_master
SET sql = replace(replace(replace(replace(replace(sql,
  'CASE WHEN json_valid(headers) THEN json_type(headers) = ''object'' ELSE 0 END',
  '(trim(headers, char(9, 10, 13, 32)) GLOB ''{*}'''
    || ' AND ltrim(headers, ''{'' || char(9, 10, 13, 32)) GLOB ''["}]*'')'),
  'CASE WHEN json_valid(retry_delays) THEN json_type(retry_delays) = ''array'' ELSE 0 END',
  'trim(retry_delays, char(9, 10, 13, 32)) GLOB ''[[]*]'''),
  'json_array_length(retry_delays)',
  'length(retry_delays) - length(replace(retry_delays, '','', ''''))'
    || ' + (trim(retry_delays, ''[]'' || char(9, 10, 13, 32)) <> '''')'),
  'CASE WHEN json_valid(hooks) THEN json_type(hooks) = ''object'' ELSE hooks IS NULL END',
  'trim(hooks, char(9, 10, 13, 32)) GLOB ''{*}'''),
  'CASE WHEN json_valid(queues) THEN json_type(queues) = ''array'' ELSE 0 END',
  'trim(queues, char(9, 10, 13, 32)) GLOB ''[[]*]''')
WHERE type = 'table'
  AND name IN ('{prefix}outbox_events', '{prefix}outbox_deliveries', '{prefix}outbox_workers');

PRAGMA writable_schema = RESET;

-- Creating them also makes other connections read the schema again.
CREATE TRIGGER IF NOT EXISTS {prefix}outbox_events_hold_json
AFTER INSERT ON {prefix}outbox_events
WHEN NEW.headers IS NOT NULL
BEGIN
  SELECT count(*) FROM json_each(NEW.headers);
END;

CREATE TRIGGER IF NOT EXISTS {prefix}outbox_deliveries_hold_json
AFTER INSERT ON {prefix}outbox_deliveries
BEGIN
  SELECT count(*) FROM json_each(NEW.retry_delays);
  SELECT count(*) FROM json_each(NEW.hooks);
END;
