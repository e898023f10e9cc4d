# The receiving side. The suite that each broker instantiates is in consumer_suite.hpp.
postrider_test_folder()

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
    PART mariadb FOR */mariadb
    SOURCES amqp_consumer_test.cpp
    DEPENDS consumer_amqp publisher_amqp test_consumer_suite test_rabbitmq
    ONE_PROCESS ON)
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
  SOURCES receiver_core_test.cpp sqlite_receiver_test.cpp
  DEPENDS core test_receiver_program test_receiver_suite test_servers)
if(TARGET postrider_store_postgres)
  postrider_test(postgres_receiver_test
    SOURCES postgres_receiver_test.cpp
    DEPENDS test_postgres_database test_receiver_suite postrider_dep_libpq
    PROPERTIES ${POSTRIDER_POSTGRES_TEST_PROPERTIES})
endif()
if(TARGET postrider_store_mariadb)
  postrider_test(mariadb_receiver_test
    PART mariadb
    SOURCES mariadb_receiver_test.cpp
    DEPENDS test_mariadb_database test_receiver_suite postrider_dep_libmariadb
    PROPERTIES ${POSTRIDER_MARIADB_TEST_PROPERTIES})
  postrider_test_on_mysql(mariadb_receiver_test "*")
endif()

foreach(pair IN ITEMS redis:Redis nats:Nats amqp:Rabbitmq kafka:Kafka aws:Sqs)
  string(REPLACE ":" ";" pair "${pair}")
  list(POP_FRONT pair backend class)
  if(TARGET postrider_consumer_${backend})
    postrider_python_test(receive_failure_test.${class} PART faults)
  endif()
endforeach()
if(TARGET postrider_consumer_redis)
  postrider_python_test(receive_failure_test.Redis.test_an_outage_sets_nothing_aside_and_is_seen)
  postrider_python_test(
    receive_failure_test.Redis.test_a_crash_before_and_after_each_commit_loses_nothing)
endif()

postrider_protocol_test(receive_test.Sqlite)
if(TARGET postrider_store_postgres)
  postrider_protocol_test(receive_test.Postgres postgres)
endif()
if(TARGET postrider_store_mariadb)
  postrider_protocol_test(receive_test.Mysql mysql)
  postrider_protocol_test(receive_test.Mariadb mariadb PART mariadb)
  if(TARGET postrider_consumer_redis)
    postrider_protocol_test(receive_test.LargeOnMariadb mariadb PART mariadb)
    postrider_protocol_test(receive_test.LargeOnMysql mysql)
  endif()
endif()
if(TARGET postrider_consumer_redis)
  postrider_protocol_test(brokers_test.Redis)
  postrider_protocol_test(brokers_test.ReadAheadOnSqlite)
  if(TARGET postrider_store_postgres)
    postrider_protocol_test(brokers_test.ReadAheadOnPostgres postgres)
  endif()
  if(TARGET postrider_store_mariadb)
    postrider_protocol_test(brokers_test.ReadAheadOnMysql mysql)
    postrider_protocol_test(brokers_test.ReadAheadOnMariadb mariadb PART mariadb)
  endif()
endif()
if(TARGET postrider_consumer_nats)
  postrider_protocol_test(brokers_test.Nats PART connectors)
endif()
if(TARGET postrider_consumer_amqp)
  postrider_protocol_test(brokers_test.Rabbitmq rabbitmq)
endif()
if(TARGET postrider_consumer_kafka)
  postrider_protocol_test(brokers_test.Kafka PART connectors)
endif()
# Other people's clients as producers. They are installed in a Python of their own.
if(TARGET postrider_consumer_redis)
  postrider_protocol_test(producers_test.Redis)
endif()
foreach(broker IN ITEMS Nats:nats Rabbitmq:amqp Kafka:kafka Sqs:aws)
  string(REPLACE ":" ";" broker ${broker})
  list(POP_FRONT broker class backend)
  if(TARGET postrider_consumer_${backend})
    postrider_protocol_test(producers_test.${class} PART connectors)
  endif()
endforeach()
if(TARGET postrider_consumer_amqp)
  postrider_use_servers(protocol.producers_test.Rabbitmq rabbitmq)
endif()
