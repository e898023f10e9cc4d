# The built program, run as people run it.
postrider_test_folder()

if(TARGET postrider AND TARGET postrider_store_sqlite)
  postrider_test(cli_test
    SOURCES cli_test.cpp cli_inbox_test.cpp cli_listing_test.cpp cli_schedules_test.cpp
    DEPENDS test_program postrider_dep_json)
  add_dependencies(cli_test postrider)
endif()

if(TARGET postrider AND TARGET postrider_store_sqlite AND TARGET postrider_publisher_http)
  postrider_test(cli_http_test
    SOURCES cli_http_test.cpp cli_telegram_test.cpp
    DEPENDS test_program test_telegram values test_servers postrider_dep_json)
  add_dependencies(cli_http_test postrider)
endif()

if(TARGET postrider AND TARGET postrider_store_postgres)
  postrider_test(cli_postgres_test
    SOURCES cli_adoption_test.cpp cli_postgres_test.cpp
    DEPENDS test_postgres_database test_program
    PROPERTIES ${POSTRIDER_POSTGRES_TEST_PROPERTIES})
  add_dependencies(cli_postgres_test postrider)
endif()

if(TARGET postrider AND TARGET postrider_store_mariadb)
  postrider_test(cli_mariadb_test
    SOURCES cli_mariadb_test.cpp
    DEPENDS test_mariadb_database test_program
    PROPERTIES ${POSTRIDER_MARIADB_TEST_PROPERTIES})
  add_dependencies(cli_mariadb_test postrider)
endif()

# Its parts that need no process.
if(TARGET postrider_cli)
  postrider_test(cli_unit_test
    SOURCES cli_unit_test.cpp
    DEPENDS features base postrider_dep_json)
endif()

if(TARGET postrider_store_sqlite AND POSTRIDER_HAS_NATS AND POSTRIDER_HAS_REDIS)
  postrider_test(cli_streams_test
    SOURCES cli_streams_test.cpp
    DEPENDS test_program test_nats test_redis)
  add_dependencies(cli_streams_test postrider)
endif()

postrider_python_test(cli_aws_test)
postrider_python_tests(given_payloads_test GivenPayloads)
postrider_python_tests(typed_input_test TypedInput)

postrider_python_test(conventions_test.Conventions)
postrider_python_test(conventions_test.TypeFilter)
if(POSTRIDER_HAS_POSTGRES)
  postrider_database_test(conventions_test.OnPostgres)
endif()
if(POSTRIDER_HAS_MARIADB)
  postrider_database_test(conventions_test.OnMysql)
  postrider_database_test(conventions_test.OnMariadb PART mariadb)
endif()
