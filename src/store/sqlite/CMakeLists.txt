postrider_library(store_sqlite
  SOURCES sqlite_factories.cpp
  SUBJECTS connection outbox schema doctor
  DEPENDS base values client store_common store_sql
  PRIVATE_DEPENDS postrider_dep_sqlite3 postrider_dep_fmt Threads::Threads)

postrider_embed_migrations(store_sqlite DIR schema/sqlite/migrations)
