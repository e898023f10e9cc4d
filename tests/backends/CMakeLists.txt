# Each backend against the conformance suite that defines its kind.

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

if(TARGET postrider_store_memory)
  postrider_test(memory_store_test
    LABEL conformance
    SOURCES memory_store_test.cpp
    DEPENDS store_memory store_conformance)
endif()

if(TARGET postrider_publisher_memory)
  postrider_test(memory_publisher_test
    LABEL conformance
    SOURCES memory_publisher_test.cpp
    DEPENDS publisher_memory publisher_conformance)
endif()

if(TARGET postrider_publisher_file AND TARGET postrider_publisher_conformance)
  postrider_test(file_publisher_test
    LABEL conformance
    SOURCES file_publisher_test.cpp
    DEPENDS publisher_file publisher_conformance postrider_dep_json)
endif()

if(TARGET postrider_store_sqlite AND TARGET postrider_store_conformance)
  postrider_test(sqlite_store_test
    LABEL conformance
    PART databases FOR */prefixed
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

if(TARGET postrider_store_memory AND TARGET postrider_job_store_conformance)
  postrider_test(memory_job_store_test
    LABEL jobs
    SOURCES memory_job_store_test.cpp
    DEPENDS store_memory job_store_conformance)
endif()

if(TARGET postrider_store_sqlite AND TARGET postrider_job_store_conformance)
  postrider_test(sqlite_job_store_test
    LABEL jobs
    PART databases FOR */prefixed
    SOURCES
      sqlite_database.cpp
      sqlite_faulty_files.hpp
      sqlite_job_database.hpp sqlite_job_database.cpp
      sqlite_job_store_test.cpp
    DEPENDS store_sqlite job_store_conformance postrider_dep_sqlite3)
endif()

# RabbitMQ: one server for all test processes, see tests/servers. Tests take turns at it.
if(TARGET postrider_publisher_amqp)
  postrider_test(amqp_scripted_faults_test
    LABEL process
    SOURCES amqp_scripted_faults_test.cpp
    DEPENDS publisher_amqp test_rabbitmq)
  postrider_test(amqp_faults_test
    LABEL process
    SOURCES amqp_faults_test.cpp
    DEPENDS publisher_amqp test_rabbitmq
    PROPERTIES ${POSTRIDER_RABBITMQ_TEST_PROPERTIES})
endif()

if(TARGET postrider_consumer_amqp)
  postrider_test(amqp_task_source_test
    LABEL jobs
    SOURCES amqp_task_source_test.cpp
    DEPENDS consumer_amqp core publisher_amqp test_rabbitmq
    PROPERTIES ${POSTRIDER_RABBITMQ_TEST_PROPERTIES})
endif()

if(TARGET postrider_publisher_amqp AND TARGET postrider_publisher_conformance)
  postrider_test(amqp_publisher_test
    LABEL conformance
    PART brokers FOR */stream */slow_network */tls *Ten_thousand*
    SOURCES amqp_publisher_test.cpp
    DEPENDS publisher_amqp publisher_conformance test_rabbitmq
    PROPERTIES ${POSTRIDER_RABBITMQ_TEST_PROPERTIES})
endif()

if(TARGET postrider_publisher_http AND TARGET postrider_publisher_conformance)
  postrider_test(http_destination_test
    LABEL conformance
    PART brokers FOR */slow_network
    SOURCES http_destination_test.cpp
    DEPENDS publisher_http publisher_conformance test_servers)
endif()

if(TARGET postrider_publisher_http)
  postrider_test(http_faults_test
    LABEL chaos
    SOURCES http_answers_test.cpp http_faults_test.cpp http_sender.hpp
    DEPENDS publisher_http test_servers)
  postrider_test(http_addresses_test
    LABEL security
    SOURCES http_addresses_test.cpp http_sender.hpp ../process/fake_resolver.cpp
    DEPENDS publisher_http test_servers)
  postrider_test(http_relay_test
    LABEL process
    SOURCES http_relay_test.cpp http_sender.hpp
    DEPENDS engine publisher_http store_memory test_servers)
  # libcurl asks this program's own resolver.
  set_target_properties(http_addresses_test PROPERTIES ENABLE_EXPORTS ON)
  target_link_libraries(http_addresses_test PRIVATE ${CMAKE_DL_LIBS})
endif()

# The authority stands beside RabbitMQ, which was the first to need one.
if(TARGET postrider_publisher_http AND TARGET postrider_test_rabbitmq)
  postrider_test(http_tls_faults_test
    LABEL chaos
    SOURCES http_sender.hpp http_tls_faults_test.cpp
    DEPENDS publisher_http test_rabbitmq)
endif()

# PostgreSQL: one server for all test processes, see tests/servers.
if(TARGET postrider_store_postgres)
  postrider_test(postgres_parts_test
    LABEL unit
    SOURCES postgres_parts_test.cpp
    DEPENDS store_postgres)
endif()

if(TARGET postrider_store_postgres AND TARGET postrider_store_conformance)
  postrider_test(postgres_store_test
    LABEL conformance
    PART databases FOR */schema_prefix_and_cursor_mark
    SOURCES postgres_store_test.cpp
    DEPENDS test_postgres_database store_conformance
    ONE_PROCESS ON)
  postrider_use_servers(postgres_store_test postgres)
  postrider_test(postgres_job_store_test
    LABEL jobs
    PART databases FOR *Conformance.*/defaults
    SOURCES
      postgres_job_harness.hpp postgres_job_harness.cpp
      postgres_job_store_test.cpp
    DEPENDS test_postgres_database job_store_conformance job_lock_conformance
    ONE_PROCESS ON)
  postrider_use_servers(postgres_job_store_test postgres)
  postrider_test(postgres_reads_test
    LABEL jobs
    SOURCES postgres_reads_test.cpp
    DEPENDS test_postgres_database store_conformance postrider_dep_libpq
    ONE_PROCESS ON)
  postrider_use_servers(postgres_reads_test postgres)
  postrider_test(postgres_process_test
    LABEL process
    SOURCES
      postgres_adoption_test.cpp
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
    LABEL conformance
    PART mariadb
    SOURCES mariadb_store_test.cpp
    DEPENDS test_mariadb_database store_conformance
    ONE_PROCESS ON)
  postrider_use_servers(mariadb_store_test mariadb)
  postrider_test(mariadb_process_test
    LABEL process
    PART mariadb FOR MariadbDue.* MariadbFaults.* MariadbMarking.* MariadbReading.*
    SOURCES
      mariadb_due_test.cpp
      mariadb_faults_test.cpp
      mariadb_marking_test.cpp
      mariadb_reading_test.cpp
      mariadb_rights_test.cpp
      mariadb_schema_test.cpp
      ../outbox/uninstantiated_suite.cpp
    DEPENDS test_mariadb_database store_conformance store_mariadb
    PROPERTIES ${POSTRIDER_MARIADB_TEST_PROPERTIES})
  postrider_test(mariadb_jobs_test
    LABEL jobs
    PART mariadb
    SOURCES mariadb_jobs_test.cpp
    DEPENDS test_mariadb_database job_store_conformance job_operations_conformance
            job_lock_conformance schedule_store_conformance
    ONE_PROCESS ON)
  postrider_use_servers(mariadb_jobs_test mariadb)
  postrider_test_on_mysql(mariadb_store_test conformance "*/prefixed")
  # Each of these tests migrates a database, which is slow on MySQL.
  set(on_mysql "MariadbReading.*:*.F54_*:*.Relays_count*:*.The_migrations_make*:*killed_midway*")
  string(APPEND on_mysql ":MariadbMarking.*:MariadbDue.*")
  postrider_test_on_mysql(mariadb_process_test process "${on_mysql}")
  postrider_repeat_in_part(databases mysql/mariadb_process_test
                           mariadb_process_test "--gtest_filter=-MariadbTriggers.*:${on_mysql}")
  postrider_test_on_mysql(mariadb_jobs_test jobs "*")
  postrider_test(mariadb_parts_test
    LABEL unit
    SOURCES mariadb_parts_test.cpp
    DEPENDS store_mariadb)
endif()

# What people may do with jobs, on each store.
if(TARGET postrider_store_memory)
  postrider_test(memory_job_operations_test
    LABEL jobs
    SOURCES memory_job_operations_test.cpp
    DEPENDS store_memory job_operations_conformance)
endif()

if(TARGET postrider_store_sqlite)
  postrider_test(sqlite_job_operations_test
    LABEL jobs
    PART databases FOR */prefixed
    SOURCES
      ../outbox/uninstantiated_suite.cpp
      sqlite_database.cpp
      sqlite_job_operations_test.cpp
    DEPENDS store_sqlite store_conformance job_operations_conformance postrider_dep_sqlite3)
endif()

if(TARGET postrider_store_postgres)
  postrider_test(postgres_job_operations_test
    LABEL jobs
    PART databases FOR */defaults
    SOURCES postgres_job_operations_test.cpp
    DEPENDS test_postgres_database job_operations_conformance
    ONE_PROCESS ON)
  postrider_use_servers(postgres_job_operations_test postgres)
endif()

# Schedules, on each store.
if(TARGET postrider_store_memory)
  postrider_test(memory_schedule_store_test
    LABEL jobs
    SOURCES memory_schedule_store_test.cpp
    DEPENDS store_memory schedule_store_conformance)
endif()

if(TARGET postrider_store_sqlite)
  postrider_test(sqlite_schedule_store_test
    LABEL jobs
    PART databases FOR */prefixed
    SOURCES
      ../outbox/uninstantiated_suite.cpp
      sqlite_database.cpp
      sqlite_schedule_store_test.cpp
    DEPENDS store_sqlite store_conformance schedule_store_conformance postrider_dep_sqlite3)
endif()

if(TARGET postrider_store_postgres)
  postrider_test(postgres_schedule_store_test
    LABEL jobs
    PART databases FOR */defaults
    SOURCES postgres_schedule_store_test.cpp
    DEPENDS test_postgres_database schedule_store_conformance
    ONE_PROCESS ON)
  postrider_use_servers(postgres_schedule_store_test postgres)
endif()

if(TARGET postrider_store_sqlite AND TARGET postrider_store_postgres
   AND TARGET postrider_store_mariadb)
  postrider_test(rows_at_risk_test
    LABEL process
    SOURCES rows_at_risk_test.cpp
    DEPENDS store_sqlite test_mariadb_database test_postgres_database test_program)
endif()
