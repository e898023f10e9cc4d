-- Changes a table and adds a trigger on SQLite only. The step exists here so that a schema number
-- means the same in every database.
--
-- Oldest version: 0.6.0
-- Locks: none.
DO 0;
