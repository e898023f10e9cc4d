-- The step changed nothing on MySQL.
DO 0;
