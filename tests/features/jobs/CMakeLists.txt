# Jobs and schedules, from the command line to workers that are killed.
postrider_test_folder()

if(TARGET postrider_consumer_amqp)
  postrider_test(task_message_test
    SOURCES task_message_test.cpp
    DEPENDS consumer_amqp core)
endif()

# Jobs from an event to their end, the same on both databases.
if(TARGET postrider AND TARGET postrider_store_sqlite AND TARGET postrider_store_postgres)
  postrider_test_library(test_job_line
    SOURCES job_line.hpp job_line.cpp ../../support/patience.hpp
    DEPENDS test_program test_postgres_database postrider_dep_sqlite3)

  add_executable(crowd-worker crowd_worker_main.cpp)
  postrider_compile_flags(crowd-worker)
  postrider_resolve_targets(targets engine registry_all runner_thread)
  target_link_libraries(crowd-worker PRIVATE ${targets})
  target_include_directories(crowd-worker PRIVATE "${PROJECT_SOURCE_DIR}/src")
  set_target_properties(crowd-worker
    PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/tests")

  foreach(source IN ITEMS
      jobs_commands_test.cpp
      jobs_crowd_test.cpp
      jobs_deadline_test.cpp
      jobs_death_test.cpp
      jobs_deploy_test.cpp
      jobs_hooks_test.cpp
      schedules_process_test.cpp)
    cmake_path(GET source STEM name)
    set(where PART faults FOR */sqlite */JobsCrowd.F131_*)
    if(name STREQUAL "jobs_deploy_test")
      set(where PART faults)
    endif()
    postrider_test(${name}
      ${where}
      SOURCES ${source}
      DEPENDS test_job_line
      PROPERTIES ${POSTRIDER_POSTGRES_TEST_PROPERTIES})
    add_dependencies(${name} postrider crowd-worker)
    target_compile_definitions(${name}
      PRIVATE "POSTRIDER_CROWD_WORKER=\"$<TARGET_FILE:crowd-worker>\"")
  endforeach()

  # The same by way of RabbitMQ; one at a time, as they stop and restart it.
  if(TARGET postrider_consumer_amqp AND TARGET postrider_test_rabbitmq)
    foreach(source IN ITEMS jobs_broker_test.cpp jobs_broker_trouble_test.cpp)
      cmake_path(GET source STEM name)
      set(part "")
      if(name STREQUAL "jobs_broker_trouble_test")
        set(part faults)
      endif()
      postrider_test(${name}
        PART ${part}
        SOURCES broker_line.hpp ${source}
        DEPENDS test_job_line test_rabbitmq
        ONE_PROCESS ON)
      add_dependencies(${name} postrider)
      set_tests_properties(${name} PROPERTIES
        FIXTURES_REQUIRED "postgres;rabbitmq"
        RESOURCE_LOCK rabbitmq
        ENVIRONMENT "POSTRIDER_TEST_POSTGRES=${POSTRIDER_POSTGRES_FOLDER};POSTRIDER_TEST_RABBITMQ=${POSTRIDER_RABBITMQ_FOLDER}")
    endforeach()
  endif()
endif()

if(TARGET postrider AND TARGET postrider_store_sqlite)
  postrider_test(cli_jobs_sqlite_test
    SOURCES
      cli_jobs.hpp cli_jobs.cpp
      cli_jobs_sqlite_test.cpp
    DEPENDS test_program postrider_dep_json)
  add_dependencies(cli_jobs_sqlite_test postrider)
endif()

if(TARGET postrider AND TARGET postrider_store_postgres)
  postrider_test(cli_jobs_postgres_test
    SOURCES
      cli_jobs.hpp cli_jobs.cpp
      cli_jobs_postgres_test.cpp
    DEPENDS test_postgres_database test_program postrider_dep_json
    PROPERTIES ${POSTRIDER_POSTGRES_TEST_PROPERTIES})
  add_dependencies(cli_jobs_postgres_test postrider)
endif()

if(POSTRIDER_HAS_POSTGRES)
  postrider_database_test(job_rows_test.OnPostgres)
endif()
postrider_database_test(bulk_change_test.OnSqlite)
postrider_database_test(dead_letter_order_test.OnSqlite)
postrider_database_test(job_defaults_test.OnSqlite)
postrider_database_test(job_expiry_test.OnSqlite)
postrider_database_test(job_results_test.OnSqlite)
postrider_database_test(job_schedules_test.OnSqlite)
postrider_database_test(job_incident_test.OnSqlite)
foreach(module bulk_change_test dead_letter_order_test job_defaults_test job_expiry_test
               job_incident_test job_results_test job_schedules_test locked_jobs_test)
  if(POSTRIDER_HAS_POSTGRES)
    postrider_database_test(${module}.OnPostgres)
  endif()
  if(POSTRIDER_HAS_MARIADB)
    postrider_database_test(${module}.OnMariadb PART mariadb)
    postrider_database_test(${module}.OnMysql)
  endif()
endforeach()

postrider_database_test(subscribers_test.OnSqlite)
postrider_database_test(subscriber_commands_test.OnSqlite)
postrider_database_test(reservations_test.OnSqlite)
postrider_database_test(subscribers_test.OnSqliteLedger PART faults)
if(POSTRIDER_HAS_POSTGRES)
  postrider_database_test(subscribers_test.OnPostgres)
  postrider_database_test(subscriber_commands_test.OnPostgres)
  postrider_database_test(reservations_test.OnPostgres)
  postrider_database_test(subscribers_test.OnPostgresLedger PART faults)
endif()
if(POSTRIDER_HAS_MARIADB)
  postrider_database_test(subscribers_test.OnMysql)
  postrider_database_test(subscriber_commands_test.OnMysql)
  postrider_database_test(reservations_test.OnMysql)
  postrider_database_test(subscribers_test.OnMysqlLedger PART faults)
  # Its writer keeps a fixed rate, and each of its jobs opens a connection, which is costly on MySQL.
  set_property(TEST subscribers_test.OnMysqlLedger PROPERTY RUN_SERIAL ON)
  postrider_database_test(subscribers_test.OnMariadb PART mariadb)
  postrider_database_test(subscriber_commands_test.OnMariadb PART mariadb)
  postrider_database_test(reservations_test.OnMariadb PART mariadb)
endif()

foreach(module advice_test missed_events_test)
  postrider_database_test(${module}.OnSqlite)
  if(POSTRIDER_HAS_POSTGRES)
    postrider_database_test(${module}.OnPostgres PART stores)
  endif()
  if(POSTRIDER_HAS_MARIADB)
    postrider_database_test(${module}.OnMysql PART stores)
    postrider_database_test(${module}.OnMariadb PART mariadb)
  endif()
endforeach()
if(POSTRIDER_HAS_POSTGRES)
  postrider_database_test(advice_test.OnPostgresFindings PART stores)
  postrider_database_test(missed_events_test.OnPostgresKills)
  postrider_database_test(missed_events_test.OnPostgresMillion PART millions)
  set_property(TEST missed_events_test.OnPostgresMillion PROPERTY TIMEOUT 3600)
endif()

postrider_python_test(one_process_test.OnSqlite)
postrider_python_test(one_process_test.OnPostgres)
if(POSTRIDER_HAS_MARIADB)
  postrider_python_test(one_process_test.OnMariadb PART mariadb)
  postrider_python_test(one_process_test.OnMysql)
endif()

postrider_python_tests(job_accidents_test JobAccidents)
