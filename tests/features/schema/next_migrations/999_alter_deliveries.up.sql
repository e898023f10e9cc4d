-- Only in postrider-next. Locks: the table, exclusively.
-- Oldest version: 0.4.0
ALTER TABLE {prefix}outbox_deliveries ADD COLUMN added_later TEXT;
