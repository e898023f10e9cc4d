postrider_subject(schema
  USES connection
  SOURCES
    mariadb_migrator.cpp
    mariadb_schema.cpp
    mariadb_script.hpp mariadb_script.cpp
    mysql_script.hpp mysql_script.cpp
    schema.sql)
