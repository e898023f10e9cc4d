-- Forgets schedules and which of their slots have run. Their events stay.
--
-- Locks: the two tables.
DROP TABLE IF EXISTS {prefix}outbox_schedule_slots;
DROP TABLE IF EXISTS {prefix}outbox_schedules;
