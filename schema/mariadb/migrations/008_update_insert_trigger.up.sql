-- The insert trigger lets the first writers of an aggregate wait without a deadlock, and keeps the
-- numbers of events that are restored from a data-only dump.
--
-- Locks: outbox_events and outbox_deliveries, each for a moment, once the transactions that use them
-- have ended. The user who runs this step becomes the definer of both triggers.
--
-- When the transaction that inserted an aggregate's row rolls back, InnoDB gives everyone who waited
-- for that row a lock on the gap, and their inserts block each other. So writers queue for a named
-- lock first, and only one of them waits for the row. The row lock alone still makes the order.
--
--   * A session skips the queue for the aggregates that it wrote last (@postrider_aggregates). It may
--     hold the row already, and would then wait for a writer that waits for it.
--   * InnoDB cannot see a deadlock that involves a named lock, so the wait for one is short.
--   * An error in the insert ends the trigger before it releases its named locks. The session's next
--     event releases them, and their names change every five seconds in case there is none.
--
-- A restored row supplies seq and the right slot, in a session without foreign key checks, as
-- mariadb-dump leaves it. Such a dump does not set the sequence, and SETVAL takes only constants, so
-- the numbers up to the row's are drawn.
DELIMITER //
CREATE OR REPLACE TRIGGER {prefix}outbox_events_before_insert
BEFORE INSERT ON {prefix}outbox_events
FOR EACH ROW
BEGIN
  DECLARE name VARBINARY(600) DEFAULT NEW.id;
  DECLARE hash BINARY(32);
  DECLARE supplied_slot BIGINT DEFAULT NEW.slot;
  DECLARE drawn, period BIGINT;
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
-- A dump restores deliveries before their events, so the slot that they bring is kept.
CREATE OR REPLACE TRIGGER {prefix}outbox_deliveries_before_insert
BEFORE INSERT ON {prefix}outbox_deliveries
FOR EACH ROW
BEGIN
  SET NEW.slot = coalesce(
    (SELECT e.slot FROM {prefix}outbox_events AS e WHERE e.seq = NEW.event_seq), NEW.slot);
END
//
DELIMITER ;
