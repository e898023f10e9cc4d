-- Puts the JSON functions back into the constraints.
PRAGMA writable_schema = ON;

UPDATE sqlite_master
SET sql = replace(replace(replace(replace(replace(sql,
  '(trim(headers, char(9, 10, 13, 32)) GLOB ''{*}'''
    || ' AND ltrim(headers, ''{'' || char(9, 10, 13, 32)) GLOB ''["}]*'')',
  'CASE WHEN json_valid(headers) THEN json_type(headers) = ''object'' ELSE 0 END'),
  'trim(retry_delays, char(9, 10, 13, 32)) GLOB ''[[]*]''',
  'CASE WHEN json_valid(retry_delays) THEN json_type(retry_delays) = ''array'' ELSE 0 END'),
  'length(retry_delays) - length(replace(retry_delays, '','', ''''))'
    || ' + (trim(retry_delays, ''[]'' || char(9, 10, 13, 32)) <> '''')',
  'json_array_length(retry_delays)'),
  'trim(hooks, char(9, 10, 13, 32)) GLOB ''{*}''',
  'CASE WHEN json_valid(hooks) THEN json_type(hooks) = ''object'' ELSE hooks IS NULL END'),
  'trim(queues, char(9, 10, 13, 32)) GLOB ''[[]*]''',
  'CASE WHEN json_valid(queues) THEN json_type(queues) = ''array'' ELSE 0 END')
WHERE type = 'table'
  AND name IN ('{prefix}outbox_events', '{prefix}outbox_deliveries', '{prefix}outbox_workers');

PRAGMA writable_schema = RESET;

DROP TRIGGER IF EXISTS {prefix}outbox_deliveries_hold_json;

DROP TRIGGER IF EXISTS {prefix}outbox_events_hold_json;
