# Each store against the conformance suites, and its own faults.
postrider_test_folder()

if(TARGET postrider_store_postgres)
  postrider_test_library(test_postgres_database
    SOURCES postgres_database.hpp postgres_database.cpp
    DEPENDS store_postgres test_postgres)
endif()

if(TARGET postrider_store_mariadb)
  postrider_test_library(test_mariadb_database
    SOURCES mariadb_database.hpp mariadb_database.cpp
    DEPENDS store_mariadb test_mariadb)
endif()

if(TARGET postrider_store_sqlite)
  postrider_test_library(test_sqlite_database
    SOURCES sqlite_database.hpp sqlite_database.cpp
    DEPENDS store_sqlite postrider_dep_sqlite3)
endif()

postrider_test(memory_store_test
  SOURCES memory_store_test.cpp
  DEPENDS store_memory store_conformance)

if(TARGET postrider_store_sqlite AND TARGET postrider_store_conformance)
  postrider_test(sqlite_store_test
    PART stores FOR */prefixed
    SOURCES
      sqlite_database.cpp
      sqlite_doctor_test.cpp
      sqlite_errors_test.cpp
      sqlite_faults_test.cpp
      sqlite_faulty_files.hpp
      sqlite_schema_test.cpp
      sqlite_store_test.cpp
    DEPENDS store_sqlite store_conformance postrider_dep_sqlite3)
endif()

if(TARGET postrider_job_store_conformance)
  postrider_test(memory_job_store_test
    SOURCES memory_job_store_test.cpp
    DEPENDS store_memory job_store_conformance)
endif()

if(TARGET postrider_store_sqlite AND TARGET postrider_job_store_conformance)
  postrider_test(sqlite_job_store_test
    PART stores FOR */prefixed
    SOURCES
      sqlite_database.cpp
      sqlite_faulty_files.hpp
      sqlite_job_database.hpp sqlite_job_database.cpp
      sqlite_job_store_test.cpp
    DEPENDS store_sqlite job_store_conformance postrider_dep_sqlite3)
endif()

# PostgreSQL: one server for all test processes, see tests/support/servers.
if(TARGET postrider_store_postgres)
  postrider_test(postgres_parts_test
    SOURCES postgres_parts_test.cpp
    DEPENDS store_postgres)
endif()

if(TARGET postrider_store_postgres AND TARGET postrider_store_conformance)
  postrider_test(postgres_store_test
    PART stores FOR */schema_prefix_and_cursor_mark
    SOURCES postgres_store_test.cpp
    DEPENDS test_postgres_database store_conformance
    ONE_PROCESS ON)
  postrider_use_servers(postgres_store_test postgres)
  postrider_test(postgres_job_store_test
    PART stores FOR *Conformance.*/defaults
    SOURCES
      postgres_job_harness.hpp postgres_job_harness.cpp
      postgres_job_store_test.cpp
    DEPENDS test_postgres_database job_store_conformance job_lock_conformance
    ONE_PROCESS ON)
  postrider_use_servers(postgres_job_store_test postgres)
  postrider_test(postgres_reads_test
    SOURCES postgres_reads_test.cpp
    DEPENDS test_postgres_database store_conformance postrider_dep_libpq
    ONE_PROCESS ON)
  postrider_use_servers(postgres_reads_test postgres)
  postrider_test(postgres_process_test
    SOURCES
      postgres_doctor_test.cpp
      postgres_faults_test.cpp
      postgres_reading_test.cpp
      postgres_schema_test.cpp
      postgres_trigger_test.cpp
    DEPENDS test_postgres_database store_conformance
    PROPERTIES ${POSTRIDER_POSTGRES_TEST_PROPERTIES})
endif()

# MariaDB: likewise.
if(TARGET postrider_store_mariadb AND TARGET postrider_store_conformance)
  postrider_test(mariadb_store_test
    PART mariadb
    SOURCES mariadb_store_test.cpp
    DEPENDS test_mariadb_database store_conformance
    ONE_PROCESS ON)
  postrider_use_servers(mariadb_store_test mariadb)
  postrider_test(mariadb_process_test
    PART mariadb FOR MariadbFaults.* MariadbMarking.* MariadbReading.*
    SOURCES
      mariadb_faults_test.cpp
      mariadb_marking_test.cpp
      mariadb_reading_test.cpp
      mariadb_rights_test.cpp
      mariadb_schema_test.cpp
      ../features/outbox/uninstantiated_suite.cpp
    DEPENDS test_mariadb_database store_conformance store_mariadb
    PROPERTIES ${POSTRIDER_MARIADB_TEST_PROPERTIES})
  postrider_test(mariadb_jobs_test
    PART mariadb
    SOURCES mariadb_jobs_test.cpp
    DEPENDS test_mariadb_database job_store_conformance job_operations_conformance
            job_lock_conformance schedule_store_conformance
    ONE_PROCESS ON)
  postrider_use_servers(mariadb_jobs_test mariadb)
  postrider_test_on_mysql(mariadb_store_test "*/prefixed")
  # Each of these tests migrates a database, which is slow on MySQL.
  set(on_mysql "MariadbReading.*:*.F54_*:*.Relays_count*:*.The_migrations_make*:*killed_midway*")
  string(APPEND on_mysql ":MariadbMarking.*")
  postrider_test_on_mysql(mariadb_process_test "${on_mysql}")
  postrider_repeat_in_part(stores mysql/mariadb_process_test
                           mariadb_process_test "--gtest_filter=-MariadbTriggers.*:${on_mysql}")
  postrider_test_on_mysql(mariadb_jobs_test "*")
  postrider_test(mariadb_binlog_test
    PART mariadb
    SOURCES mariadb_binlog_test.cpp
    DEPENDS test_mariadb_database
    ONE_PROCESS ON)
  postrider_test_on_mysql(mariadb_binlog_test "*")
  postrider_test(mariadb_parts_test
    SOURCES mariadb_parts_test.cpp
    DEPENDS store_mariadb postrider_dep_libmariadb)
endif()

# What people may do with jobs, on each store.
if(TARGET postrider_store_sqlite)
  postrider_test(sqlite_job_operations_test
    PART stores FOR */prefixed
    SOURCES
      ../features/outbox/uninstantiated_suite.cpp
      sqlite_database.cpp
      sqlite_job_operations_test.cpp
    DEPENDS store_sqlite store_conformance job_operations_conformance postrider_dep_sqlite3)
endif()

if(TARGET postrider_store_postgres)
  postrider_test(postgres_job_operations_test
    PART stores FOR */defaults
    SOURCES postgres_job_operations_test.cpp
    DEPENDS test_postgres_database job_operations_conformance
    ONE_PROCESS ON)
  postrider_use_servers(postgres_job_operations_test postgres)
endif()

# Schedules, on each store.
if(TARGET postrider_store_sqlite)
  postrider_test(sqlite_schedule_store_test
    PART stores FOR */prefixed
    SOURCES
      ../features/outbox/uninstantiated_suite.cpp
      sqlite_database.cpp
      sqlite_schedule_store_test.cpp
    DEPENDS store_sqlite store_conformance schedule_store_conformance postrider_dep_sqlite3)
endif()

if(TARGET postrider_store_postgres)
  postrider_test(postgres_schedule_store_test
    PART stores FOR */defaults
    SOURCES postgres_schedule_store_test.cpp
    DEPENDS test_postgres_database schedule_store_conformance
    ONE_PROCESS ON)
  postrider_use_servers(postgres_schedule_store_test postgres)
endif()

if(TARGET postrider_store_sqlite AND TARGET postrider_store_postgres
   AND TARGET postrider_store_mariadb)
  postrider_test(rows_at_risk_test
    SOURCES rows_at_risk_test.cpp
    DEPENDS store_sqlite test_mariadb_database test_postgres_database test_program)
endif()

# Owed events, route leases and the registry of routes, on each store.
if(TARGET postrider AND TARGET postrider_store_sqlite AND TARGET postrider_store_postgres
   AND TARGET postrider_store_mariadb)
  postrider_test(route_stores_test
    PART mariadb FOR */mariadb
    SOURCES route_stores_test.cpp sqlite_database.cpp
    DEPENDS route_conformance registry_mariadb registry_postgres registry_sqlite runtime simulation
            store_memory test_mariadb_database test_postgres_database postrider_dep_fmt postrider_dep_sqlite3
    ONE_PROCESS ON)
  postrider_use_servers(route_stores_test postgres)
  postrider_use_servers(route_stores_test/mariadb mariadb)
  postrider_test_on_mysql(route_stores_test "*/mariadb")
endif()
