# How much the loops read, counted on each database: see cost_suite.hpp.
postrider_test_folder()

postrider_suite(cost_suite
  SOURCES
    cost_suite.hpp cost_suite.cpp
    counted_database.hpp
    adoption_costs.cpp
    inbox_costs.cpp
    job_costs.cpp
    owed_costs.cpp
    relay_costs.cpp
    schedule_costs.cpp
    status_costs.cpp
    ../../conformance/store_builders.cpp
  DEPENDS base core features store_adoption store_sql values)

if(TARGET postrider_store_sqlite)
  postrider_test(sqlite_cost_test
    PART backlogs FOR Large/* *_without_statistics/*
    SOURCES counted_sqlite.cpp ../sqlite_database.cpp
    DEPENDS cost_suite store_sqlite postrider_dep_sqlite3
    ONE_PROCESS ON)
  postrider_part(costs sqlite_cost_test)
  set_tests_properties(sqlite_cost_test PROPERTIES TIMEOUT 1200)
endif()

if(TARGET postrider_store_postgres)
  postrider_test(postgres_cost_test
    PART backlogs FOR Large/* *_without_statistics/*
    SOURCES counted_postgres.cpp
    DEPENDS cost_suite test_postgres_database
    ONE_PROCESS ON)
  postrider_use_servers(postgres_cost_test postgres)
  postrider_part(costs postgres_cost_test)
  set_tests_properties(postgres_cost_test PROPERTIES TIMEOUT 1200)
endif()

if(TARGET postrider_store_mariadb)
  postrider_test(mariadb_cost_test
    PART mariadb
    SOURCES counted_mariadb.cpp
    DEPENDS cost_suite test_mariadb_database
    ONE_PROCESS ON)
  postrider_use_servers(mariadb_cost_test mariadb)
  # InnoDB always has statistics, and those of a new table are stale.
  set_property(TEST mariadb_cost_test APPEND PROPERTY
               ENVIRONMENT "GTEST_FILTER=-*_without_statistics/*")
  postrider_test_on_mysql(mariadb_cost_test "*-Large/*:*_without_statistics/*" PART costs)
  set_tests_properties(mariadb_cost_test PROPERTIES TIMEOUT 1200)
endif()

postrider_database_test(index_scans_test.OnPostgres PART costs)
postrider_database_test(trips_test.OnPostgres PART costs)
postrider_database_test(trips_test.OnMysql PART costs)
postrider_database_test(trips_test.OnMariadb PART mariadb)
postrider_database_test(slow_server_test.OnPostgres)
postrider_database_test(slow_server_test.OnMysql PART stores)
postrider_database_test(slow_server_test.OnMariadb PART mariadb)
postrider_python_test(estimates_test)
if(CMAKE_BUILD_TYPE STREQUAL "RelWithDebInfo" AND TARGET postrider_store_postgres)
  postrider_python_test(job_instructions_test PART backlogs)
  set_tests_properties(job_instructions_test PROPERTIES TIMEOUT 900)
endif()
