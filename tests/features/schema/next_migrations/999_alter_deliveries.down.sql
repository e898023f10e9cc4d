ALTER TABLE {prefix}outbox_deliveries DROP COLUMN added_later;
