-- Changes a trigger on PostgreSQL. The step exists here so that a schema number means the same in every
-- database.
--
-- Oldest version: 0.7.0
-- Locks: none.
DO 0;
