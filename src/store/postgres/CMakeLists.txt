postrider_library(store_postgres
  SOURCES postgres_factories.cpp
  SUBJECTS connection jobs listener outbox schema doctor wal
  DEPENDS base values client store_common store_sql
  PRIVATE_DEPENDS postrider_dep_libpq postrider_dep_fmt Threads::Threads)

postrider_embed_migrations(store_postgres DIR schema/postgres/migrations)
