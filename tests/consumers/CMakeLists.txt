# The receiving side. The suite that each broker instantiates is in consumer_suite.hpp.
if(NOT TARGET postrider_store_sqlite)
  return()
endif()

postrider_test_library(test_receiver_program
  SOURCES
    effect_log.hpp effect_log.cpp
    receiver_program.hpp receiver_program.cpp
  DEPENDS engine store_sqlite postrider_dep_sqlite3)
if(TARGET postrider_store_postgres AND TARGET postrider_store_mariadb)
  target_compile_definitions(postrider_test_receiver_program PRIVATE WITH_DATABASE_SERVERS)
  target_link_libraries(postrider_test_receiver_program
    PRIVATE postrider::store_postgres postrider::store_mariadb postrider_dep_libpq
            postrider_dep_libmariadb)
endif()

postrider_suite(test_consumer_suite
  SOURCES consumer_suite.hpp consumer_suite.cpp
  DEPENDS consumer_common test_receiver_program test_servers)

if(TARGET postrider_consumer_amqp)
  add_executable(amqp-receiver amqp_receiver_main.cpp)
  postrider_test_flags(amqp-receiver)
  target_link_libraries(amqp-receiver PRIVATE postrider_test_receiver_program postrider_consumer_amqp)
  set_target_properties(amqp-receiver PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/bin")

  postrider_test(amqp_consumer_test
    LABEL consumers
    PART mariadb FOR */mariadb
    SOURCES amqp_consumer_test.cpp
    DEPENDS consumer_amqp publisher_amqp test_consumer_suite test_rabbitmq
    ONE_PROCESS ON)
  set_property(TEST amqp_consumer_test APPEND PROPERTY LABELS chaos)
  postrider_use_servers(amqp_consumer_test rabbitmq)
  if(TARGET postrider_store_postgres AND TARGET postrider_store_mariadb)
    target_compile_definitions(amqp_consumer_test PRIVATE WITH_DATABASE_SERVERS)
    target_link_libraries(amqp_consumer_test
      PRIVATE postrider::test_postgres_database postrider::test_mariadb_database)
    postrider_use_servers(amqp_consumer_test postgres mariadb)
  endif()
  add_dependencies(amqp_consumer_test amqp-receiver)
endif()

if(POSTRIDER_HAS_NATS AND POSTRIDER_HAS_REDIS)
  add_executable(streams-receiver stream_members.hpp streams_receiver_main.cpp)
  postrider_test_flags(streams-receiver)
  target_link_libraries(streams-receiver
    PRIVATE postrider_test_receiver_program postrider_consumer_nats postrider_consumer_redis)
  set_target_properties(streams-receiver PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/bin")

  postrider_test(streams_consumer_test
    LABEL consumers
    SOURCES streams_consumer_test.cpp
    DEPENDS consumer_nats consumer_redis publisher_nats publisher_redis test_consumer_suite test_nats
            test_redis)
  add_dependencies(streams_consumer_test streams-receiver)
endif()

# The receiver on each database, behind a broker that the test plays.
postrider_suite(test_receiver_suite
  SOURCES receiver_suite.hpp receiver_suite.cpp running_receiver.hpp scripted_broker.hpp
  DEPENDS engine)
postrider_test(sqlite_receiver_test
  LABEL consumers
  SOURCES receiver_core_test.cpp sqlite_receiver_test.cpp
  DEPENDS core test_receiver_program test_receiver_suite test_servers)
if(TARGET postrider_store_postgres)
  postrider_test(postgres_receiver_test
    LABEL consumers
    SOURCES postgres_receiver_test.cpp
    DEPENDS test_postgres_database test_receiver_suite postrider_dep_libpq
    PROPERTIES ${POSTRIDER_POSTGRES_TEST_PROPERTIES})
endif()
if(TARGET postrider_store_mariadb)
  postrider_test(mariadb_receiver_test
    LABEL consumers
    PART mariadb
    SOURCES mariadb_receiver_test.cpp
    DEPENDS test_mariadb_database test_receiver_suite postrider_dep_libmariadb
    PROPERTIES ${POSTRIDER_MARIADB_TEST_PROPERTIES})
  postrider_test_on_mysql(mariadb_receiver_test consumers "*")
endif()
