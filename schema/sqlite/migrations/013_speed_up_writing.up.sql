-- Changes functions on PostgreSQL only. The step exists here so that a schema number means the same in
-- every database.
--
-- Locks: none.
SELECT 1;
