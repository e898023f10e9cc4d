-- The step changed nothing on MariaDB.
DO 0;
