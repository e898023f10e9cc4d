-- The step changed nothing on MariaDB and MySQL.
DO 0;
