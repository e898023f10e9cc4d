# The write side: events and receipts inside transactions of the application.
postrider_test_folder()

postrider_test(outbox_unit_test
  SOURCES outbox_values_test.cpp typed_event_test.cpp
  DEPENDS base values)

if(TARGET postrider_store_sqlite AND TARGET postrider_store_conformance)
  postrider_test(outbox_sqlite_test
    SOURCES
      ../../stores/sqlite_database.cpp
      sqlite_inbox_test.cpp
      sqlite_outbox_test.cpp
      sqlite_transaction_test.cpp
      uninstantiated_suite.cpp
    DEPENDS store_sqlite store_conformance postrider_dep_sqlite3)
endif()

if(TARGET postrider_store_sqlite AND TARGET postrider_store_conformance AND TARGET postrider_engine
   AND TARGET postrider_publisher_memory AND TARGET postrider_publisher_file)
  postrider_test(dual_write_test
    SOURCES
      ../../stores/sqlite_database.cpp
      dual_write_test.cpp
      uninstantiated_suite.cpp
    DEPENDS engine store_sqlite publisher_memory publisher_file store_conformance
      postrider_dep_sqlite3)
endif()

if(TARGET postrider_store_sqlite AND TARGET postrider_store_conformance
   AND TARGET postrider_publisher_http)
  postrider_test(webhook_receiver_test
    SOURCES
      ../../connectors/http/http_sender.hpp
      ../../stores/sqlite_database.cpp
      uninstantiated_suite.cpp
      webhook_receiver_test.cpp
    DEPENDS store_sqlite publisher_http store_conformance test_servers postrider_dep_sqlite3)
endif()

# One server for all test processes, see tests/support/servers.
if(TARGET postrider_store_postgres AND TARGET postrider_store_sqlite)
  postrider_test(outbox_postgres_test
    SOURCES
      ../../stores/sqlite_database.cpp
      postgres_inbox_test.cpp
      postgres_outbox_test.cpp
      uninstantiated_suite.cpp
    DEPENDS test_postgres_database store_sqlite store_conformance
      postrider_dep_libpq postrider_dep_sqlite3
    PROPERTIES ${POSTRIDER_POSTGRES_TEST_PROPERTIES})
  # Only <postrider/pqxx.hpp>, which the library itself does not need.
  if(TARGET postrider_dep_pqxx)
    target_sources(outbox_postgres_test PRIVATE pqxx_outbox_test.cpp)
    target_link_libraries(outbox_postgres_test PRIVATE postrider_dep_pqxx)
  endif()
endif()

if(TARGET postrider_store_mariadb AND TARGET postrider_store_conformance)
  postrider_test(outbox_mariadb_test
    PART mariadb
    SOURCES
      inbox_builders.hpp
      mariadb_outbox_test.cpp
      uninstantiated_suite.cpp
    DEPENDS test_mariadb_database store_conformance
    PROPERTIES ${POSTRIDER_MARIADB_TEST_PROPERTIES})
  postrider_test_on_mysql(outbox_mariadb_test "*")
endif()

postrider_database_test(imports_test.OnSqlite)
if(POSTRIDER_HAS_POSTGRES)
  postrider_database_test(imports_test.OnPostgres)
endif()
if(POSTRIDER_HAS_MARIADB)
  postrider_database_test(imports_test.OnMariadb PART mariadb)
  postrider_database_test(imports_test.OnMysql)
endif()
