-- The step changed nothing on PostgreSQL.
SELECT 1;
