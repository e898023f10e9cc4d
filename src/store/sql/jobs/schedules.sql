-- Schedules: registered by relays, run by whichever relay is first, paused by people.

-- name: schedules_register
-- Makes a new schedule known, decided until now; one that is known stays as it is. Primary key.
INSERT INTO {schema}{prefix}outbox_schedules (
  name, cron, time_zone, type, missed, most_missed, definition_hash, decided_until, created_at)
VALUES (
  :name, :cron, :time_zone, :type, :missed, :most_missed, :definition_hash, :now, :now)
{or_keep reason};

-- name: schedules_redefine
-- With other times than before it is decided until now; MariaDB assigns from left to right, so that
-- comes first. Primary key.
UPDATE {schema}{prefix}outbox_schedules
SET decided_until = CASE WHEN cron = :cron AND time_zone = :time_zone THEN decided_until ELSE :now END,
  cron = :cron,
  time_zone = :time_zone,
  type = :type,
  missed = :missed,
  most_missed = :most_missed,
  definition_hash = :definition_hash
WHERE name = :name
  AND definition_hash <> :definition_hash;

-- name: schedules_list
-- All of them. Reads the table once.
SELECT
  s.name, s.cron, s.time_zone, s.type, s.missed, s.most_missed, s.definition_hash, s.decided_until,
  s.last_slot_at, s.last_event_id, s.paused_at, s.paused_by, s.reason, s.created_at
FROM {schema}{prefix}outbox_schedules AS s
ORDER BY s.name;

-- name: schedules_decide
-- Takes the slots up to :decide_until for the caller, if nobody has since it read :decided_until.
-- Primary key.
UPDATE {schema}{prefix}outbox_schedules
SET decided_until = :decide_until
WHERE name = :name
  AND definition_hash = :definition_hash
  AND decided_until = :decided_until
  AND paused_at IS NULL;

-- name: schedules_insert_slot
-- Changes nothing for a slot that has run; schedules_decide has locked the schedule. Primary key.
INSERT INTO {schema}{prefix}outbox_schedule_slots (schedule, slot_at, event_id, fired_at)
VALUES (:name, :slot_at, :event_id, :now)
{if_absent};

-- name: schedules_trim_slots
-- Keeps the latest :kept slots. MySQL needs the derived table. Primary key.
DELETE FROM {schema}{prefix}outbox_schedule_slots
WHERE schedule = :name
  AND slot_at <= (
    SELECT newest.slot_at
    FROM (
      SELECT o.slot_at
      FROM {schema}{prefix}outbox_schedule_slots AS o
      WHERE o.schedule = :name
      ORDER BY o.slot_at DESC
      LIMIT 1 OFFSET :kept) AS newest);

-- name: schedules_ran
-- Remembers the last run. Primary key.
UPDATE {schema}{prefix}outbox_schedules
SET last_slot_at = :slot_at,
  last_event_id = :event_id
WHERE name = :name;

-- name: schedules_pause
-- Lets it wait; one that waits already stays as it is. Primary key.
UPDATE {schema}{prefix}outbox_schedules
SET paused_at = :now,
  paused_by = :paused_by,
  reason = :reason
WHERE name = :name
  AND paused_at IS NULL;

-- name: schedules_resume
-- Lets it go on; what passed meanwhile is decided. Primary key.
UPDATE {schema}{prefix}outbox_schedules
SET paused_at = NULL,
  paused_by = NULL,
  reason = '',
  decided_until = :now
WHERE name = :name
  AND paused_at IS NOT NULL;

-- name: schedules_forget
-- Its slots go with it. Primary key.
DELETE FROM {schema}{prefix}outbox_schedules
WHERE name = :name;
