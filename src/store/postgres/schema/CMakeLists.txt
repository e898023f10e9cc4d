postrider_subject(schema
  USES connection
  SOURCES
    postgres_migrator.cpp
    postgres_schema.cpp
    schema.sql)
