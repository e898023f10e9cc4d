-- Removes the reports of receivers, and gives stored messages the form that version 0.1 reads: they
-- lose their queue, and none is parked. Copies of one message in several queues become one row.
-- This also runs if the step was never applied, because receivers store such messages without it.
--
-- Locks: that table, and all rows of inbox_messages. Stop the receivers first.
DELETE FROM {schema}{prefix}inbox_messages
WHERE id IN (
  SELECT id
  FROM (
    SELECT id, row_number() OVER (
      PARTITION BY consumer, split_part(source, chr(31), 1), message_id, content_hash
      ORDER BY id) AS place
    FROM {schema}{prefix}inbox_messages) AS copies
  WHERE place > 1);

UPDATE {schema}{prefix}inbox_messages
SET source = split_part(source, chr(31), 1),
  available_at = CASE
    WHEN available_at > received_at + interval '50 years' THEN received_at
    ELSE available_at END;

DROP TABLE IF EXISTS {schema}{prefix}inbox_receivers;
