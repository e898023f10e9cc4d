# One suite on each database, then the example and the command line.
postrider_suite(saga_suite
  SOURCES
    saga_database.hpp
    saga_fixture.hpp saga_fixture.cpp
    saga_instances_suite.cpp
    saga_steps_suite.cpp
  DEPENDS saga store_common)

if(TARGET postrider_store_sqlite)
  postrider_test(sagas_sqlite_test
    LABEL sagas
    ONE_PROCESS ON
    SOURCES sagas_sqlite_test.cpp
    DEPENDS saga_suite store_sqlite test_program postrider_dep_sqlite3)

  postrider_test(saga_cli_test
    LABEL sagas
    SOURCES saga_cli_test.cpp
    DEPENDS test_program)
  add_dependencies(saga_cli_test postrider)
endif()

if(TARGET postrider_test_postgres_database)
  postrider_test(sagas_postgres_test
    LABEL sagas
    ONE_PROCESS ON
    SOURCES sagas_postgres_test.cpp
    DEPENDS saga_suite test_postgres_database postrider_dep_libpq)
  set_tests_properties(sagas_postgres_test PROPERTIES ${POSTRIDER_POSTGRES_TEST_PROPERTIES})
endif()

if(TARGET postrider_test_mariadb_database)
  postrider_test(sagas_mariadb_test
    LABEL sagas
    ONE_PROCESS ON
    SOURCES sagas_mariadb_test.cpp
    DEPENDS saga_suite test_mariadb_database)
  set_tests_properties(sagas_mariadb_test PROPERTIES ${POSTRIDER_MARIADB_TEST_PROPERTIES})
endif()

if(TARGET example_order_saga)
  postrider_test(order_example_test
    LABEL sagas
    SOURCES order_example_test.cpp
    DEPENDS postrider_examples_order_saga test_program postrider_dep_sqlite3)
  set_source_files_properties(order_example_test.cpp PROPERTIES
    COMPILE_DEFINITIONS "POSTRIDER_ORDER_SAGA=\"$<TARGET_FILE:example_order_saga>\"")
  add_dependencies(order_example_test example_order_saga)
endif()
