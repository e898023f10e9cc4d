-- Removes the reports of receivers. Messages and receipts stay.
--
-- Locks: that table.
DROP TABLE {prefix}inbox_receivers;
