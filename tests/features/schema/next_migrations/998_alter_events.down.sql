ALTER TABLE {prefix}outbox_events DROP COLUMN added_later;
