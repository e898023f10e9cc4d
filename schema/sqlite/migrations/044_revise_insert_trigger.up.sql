-- Refuses headers that a relay cannot decode.
--
-- Oldest version: 0.7.0
-- Locks: the database for writing, for a moment.
DROP TRIGGER IF EXISTS {prefix}outbox_events_hold_json;

-- json_tree also parses the text, but from version 3.42 on it allows a trailing comma. GLOB reads
-- a byte that is not UTF-8 as U+FFFD or as U+0080 to U+00BF, whose own bytes are then missing.
CREATE TRIGGER {prefix}outbox_events_hold_json
AFTER INSERT ON {prefix}outbox_events
WHEN NEW.headers IS NOT NULL
BEGIN
  SELECT RAISE(ABORT, 'this event could not be delivered: headers_have_at_most_4_mib')
  WHERE length(CAST(NEW.headers AS BLOB)) > 4194304;
  SELECT RAISE(ABORT, 'this event could not be delivered: numbers_in_headers_fit_a_double')
  FROM json_tree(NEW.headers) AS j
  WHERE j.atom IN (9e999, -9e999);
  SELECT RAISE(ABORT, 'this event could not be delivered: headers_are_a_json_object')
  WHERE rtrim(NEW.headers, '}' || char(9, 10, 13, 32)) GLOB '*,';
  SELECT RAISE(ABORT, 'this event could not be delivered: headers_are_utf8')
  WHERE NEW.headers GLOB '*[^' || char(9, 45, 127) || ']*'
    AND ((NEW.headers GLOB '*' || char(65533) || '*' AND instr(CAST(NEW.headers AS BLOB), x'efbf') = 0)
      OR (NEW.headers GLOB '*[' || char(128, 45, 191) || ']*'
        AND instr(CAST(NEW.headers AS BLOB), x'c2') = 0));
END;
