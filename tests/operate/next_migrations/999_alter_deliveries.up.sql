-- Only in postrider-next. Locks: the table, exclusively.
ALTER TABLE {prefix}outbox_deliveries ADD COLUMN added_later TEXT;
