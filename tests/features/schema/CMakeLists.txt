# Migrations, upgrades and rollbacks.
postrider_test_folder()

postrider_database_tests(own_migrations_test OnSqlite)
postrider_python_tests(sqlite_file_test SqliteFile)
if(POSTRIDER_HAS_POSTGRES)
  postrider_database_tests(own_migrations_test OnPostgres)
endif()
if(POSTRIDER_HAS_MARIADB)
  postrider_database_tests(own_migrations_test OnMariadb PART mariadb)
  postrider_database_test(own_migrations_test.OnMysql PART stores)
  postrider_database_test(
    own_migrations_test.OnMysql.test_printed_sql_makes_a_database_that_needs_no_migration)
endif()

postrider_python_test(schema_changes_test.Sqlite PART stores)
postrider_python_test(schema_changes_test.Postgres FIXTURES postgres)
if(POSTRIDER_HAS_MARIADB)
  postrider_python_test(schema_changes_test.Mariadb FIXTURES mariadb PART mariadb)
  postrider_python_test(schema_changes_test.Mysql FIXTURES mysql)
endif()

file(GLOB next_migrations
     next_migrations/998_alter_events.up.sql next_migrations/998_alter_events.down.sql
     next_migrations/999_alter_deliveries.up.sql next_migrations/999_alter_deliveries.down.sql)
include(other_versions.cmake)
postrider_python_test(upgrade_test.Sqlite PART packaging)
foreach(cell Postgres Mariadb:mariadb)
  postrider_split_part(${cell} class part)
  string(TOLOWER ${class} store)
  if(TARGET postrider_store_${store})
    postrider_python_test(upgrade_test.${class} PART ${part})
    set_tests_properties(upgrade_test.${class} PROPERTIES FIXTURES_REQUIRED ${store})
  endif()
endforeach()

postrider_python_test(current_schema_test.Sqlite)
postrider_python_test(current_schema_test.Postgres FIXTURES postgres)
if(POSTRIDER_HAS_MARIADB)
  postrider_python_test(current_schema_test.Mysql FIXTURES mysql)
  postrider_python_test(current_schema_test.Mariadb FIXTURES mariadb)
endif()
