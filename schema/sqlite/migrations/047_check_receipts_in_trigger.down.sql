-- The step changed nothing on SQLite.
SELECT 1;
