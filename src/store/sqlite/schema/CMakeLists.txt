postrider_subject(schema
  USES connection
  SOURCES
    sqlite_migrator.cpp
    sqlite_schema.cpp
    schema.sql)
