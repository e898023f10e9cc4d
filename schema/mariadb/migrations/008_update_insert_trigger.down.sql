-- Restores the insert triggers of step 001.
DELIMITER //
CREATE OR REPLACE TRIGGER {prefix}outbox_events_before_insert
BEFORE INSERT ON {prefix}outbox_events
FOR EACH ROW
BEGIN
  DECLARE name VARBINARY(600) DEFAULT NEW.id;
  IF NEW.aggregate_type IS NOT NULL AND NEW.aggregate_id IS NOT NULL THEN
    SET name = concat(cast(NEW.aggregate_type AS BINARY), '/', cast(NEW.aggregate_id AS BINARY));
    IF NOT @postrider_ordering <=> 'off' THEN
      INSERT INTO {prefix}outbox_aggregates (aggregate_hash)
      VALUES (unhex(md5(name)))
      ON DUPLICATE KEY UPDATE aggregate_hash = VALUES(aggregate_hash);
    END IF;
  END IF;
  SET NEW.slot = conv(left(md5(name), 4), 16, 10) >> 2;
  IF NOT @postrider_import <=> 'on' OR NEW.seq = 0 THEN
    SET NEW.seq = NEXTVAL({prefix}outbox_events_seq);
  ELSEIF NEW.seq >= (SELECT next_not_cached_value FROM {prefix}outbox_events_seq) THEN
    SIGNAL SQLSTATE '45000' SET MYSQL_ERRNO = 1644,
      MESSAGE_TEXT = 'this number may be drawn later: raise the sequence with SETVAL first';
  END IF;
END
//
CREATE OR REPLACE TRIGGER {prefix}outbox_deliveries_before_insert
BEFORE INSERT ON {prefix}outbox_deliveries
FOR EACH ROW
BEGIN
  SET NEW.slot = coalesce(
    (SELECT e.slot FROM {prefix}outbox_events AS e WHERE e.seq = NEW.event_seq), 0);
END
//
DELIMITER ;
