-- Removes the reports of receivers. Messages and receipts stay.
--
-- Locks: that table.
DROP TABLE IF EXISTS {prefix}inbox_receivers;
