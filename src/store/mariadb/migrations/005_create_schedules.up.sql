-- MariaDB keeps no schedules. This step only keeps the numbers equal in all databases.
--
-- Locks: none.
DO 0;
