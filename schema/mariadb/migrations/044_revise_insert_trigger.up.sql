-- Refuses headers that a relay cannot decode.
--
-- Oldest version: 0.7.0
-- Locks: outbox_events, for a moment. It reads none of its rows. The user who runs this step becomes
-- the definer of the trigger.

-- The same as in step 008, with the check of the headers. A restored row brings its seq, and is not
-- checked. The pattern finds what json_valid allows: an unknown escape, a number without digits, and
-- one with 309 digits or an exponent from 308 on. It skips valid strings, and has ~ for the
-- backslash, whose meaning in a literal depends on sql_mode.
DELIMITER //
CREATE OR REPLACE TRIGGER {prefix}outbox_events_before_insert
BEFORE INSERT ON {prefix}outbox_events
FOR EACH ROW
BEGIN
  DECLARE name VARBINARY(600) DEFAULT NEW.id;
  DECLARE hash BINARY(32);
  DECLARE supplied_slot BIGINT DEFAULT NEW.slot;
  DECLARE drawn, period BIGINT;
  IF NEW.headers IS NOT NULL AND coalesce(NEW.seq, 0) < 1 THEN
    IF octet_length(NEW.headers) > 4194304 THEN
      SIGNAL SQLSTATE '23000' SET MYSQL_ERRNO = 4025,
        MESSAGE_TEXT = 'this event could not be delivered: headers_have_at_most_4_mib';
    ELSEIF NEW.headers REGEXP replace(concat(
      _ascii'"([^"~~]++|~~["~~/bfnrtu])*+"(*SKIP)(*FAIL)|"|[-.][^0-9]|[^.0-9][0-9]{309}',
      _ascii'|[eE][+]*0*(30[89]|3[1-9][0-9]|[4-9][0-9]{2}|[1-9][0-9]{3})'),
      _ascii'~', char(92 USING ascii)) THEN
      SIGNAL SQLSTATE '23000' SET MYSQL_ERRNO = 4025, MESSAGE_TEXT =
        'this event could not be delivered: its headers have an invalid string or number';
    END IF;
  END IF;
  IF NEW.aggregate_type IS NOT NULL AND NEW.aggregate_id IS NOT NULL THEN
    SET name = concat(cast(NEW.aggregate_type AS BINARY), '/', cast(NEW.aggregate_id AS BINARY));
    IF NOT @postrider_ordering <=> 'off' THEN
      SET hash = md5(name);
      IF @postrider_queue IS NOT NULL THEN
        DO release_lock(@postrider_queue_before), release_lock(@postrider_queue);
        SET @postrider_queue = NULL;
      END IF;
      IF coalesce(locate(hash, @postrider_aggregates), 0) = 0 THEN
        SET period = unix_timestamp(sysdate()) DIV 5,
          @postrider_queue = concat('postrider ', md5(concat(database(), '.{prefix}', hash)), ' '),
          @postrider_queue_before = concat(@postrider_queue, period - 1),
          @postrider_queue = concat(@postrider_queue, period),
          @postrider_aggregates = left(concat_ws(',', hash, @postrider_aggregates), 4224);
        DO get_lock(@postrider_queue_before, least(5, @@innodb_lock_wait_timeout))
          AND get_lock(@postrider_queue, least(5, @@innodb_lock_wait_timeout));
      END IF;
      INSERT INTO {prefix}outbox_aggregates (aggregate_hash)
      VALUES (unhex(hash))
      ON DUPLICATE KEY UPDATE aggregate_hash = VALUES(aggregate_hash);
      IF @postrider_queue IS NOT NULL THEN
        DO release_lock(@postrider_queue_before), release_lock(@postrider_queue);
        SET @postrider_queue = NULL;
      END IF;
    END IF;
  END IF;
  SET NEW.slot = conv(left(md5(name), 4), 16, 10) >> 2;
  IF NOT @postrider_import <=> 'on' OR NEW.seq = 0 THEN
    SET drawn = NEXTVAL({prefix}outbox_events_seq);
    IF coalesce(NEW.seq, 0) < 1 OR NOT supplied_slot <=> NEW.slot OR @@foreign_key_checks THEN
      SET NEW.seq = drawn;
    ELSEIF NEW.seq > drawn THEN
      DO benchmark(NEW.seq - drawn, NEXTVAL({prefix}outbox_events_seq));
    END IF;
  ELSEIF NEW.seq >= (SELECT next_not_cached_value FROM {prefix}outbox_events_seq) THEN
    SIGNAL SQLSTATE '45000' SET MYSQL_ERRNO = 1644,
      MESSAGE_TEXT = 'this number may be drawn later: raise the sequence with SETVAL first';
  END IF;
END
//
DELIMITER ;
