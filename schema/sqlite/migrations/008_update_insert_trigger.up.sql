-- Changes the insert trigger on PostgreSQL and MariaDB. SQLite needs no change, and has this step so
-- that a schema number means the same in every database.
--
-- Locks: none.
SELECT 1;
