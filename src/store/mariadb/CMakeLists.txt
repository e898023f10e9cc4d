postrider_library(store_mariadb
  SOURCES mariadb_factories.cpp
  SUBJECTS connection binlog jobs outbox schema doctor
  DEPENDS base values client store_common store_sql
  PRIVATE_DEPENDS postrider_dep_libmariadb postrider_dep_fmt)

postrider_embed_migrations(store_mariadb DIR schema/mariadb/migrations)

# From step 013 on, MySQL has files of its own, with the same names as MariaDB's.
postrider_embed_mysql_migrations(store_mariadb DIR schema/mysql/migrations FROM 013)
