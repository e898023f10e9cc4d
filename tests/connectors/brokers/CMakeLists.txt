# The faults that all brokers have, and the brokers whose servers start per test: NATS and Redis.
postrider_test_folder()

postrider_test_library(test_sender
  SOURCES ../../conformance/publisher_builders.cpp
  DEPENDS base values)
postrider_suite(broker_faults
  SOURCES broker_faults.hpp broker_faults.cpp broker_harness.hpp
  DEPENDS test_sender test_servers)

if(TARGET postrider_store_postgres)
  postrider_suite(relay_faults
    SOURCES relay_faults.hpp relay_faults.cpp
    DEPENDS test_drain_run test_postgres_database postrider_dep_fmt)
  add_dependencies(postrider_relay_faults postrider_fake_resolver)
  target_compile_definitions(postrider_relay_faults
    PRIVATE "POSTRIDER_FAKE_RESOLVER=\"$<TARGET_FILE:postrider_fake_resolver>\"")
endif()

if(TARGET postrider_relay_faults AND TARGET postrider_publisher_amqp)
  postrider_test(amqp_relay_test
    SOURCES amqp_relay_test.cpp
    DEPENDS relay_faults test_rabbitmq
    ONE_PROCESS ON)
  add_dependencies(amqp_relay_test postrider)
  postrider_use_servers(amqp_relay_test postgres rabbitmq)
endif()

if(POSTRIDER_HAS_RABBITMQ)
  postrider_python_test(several_nodes_test.AmqpHosts)
  postrider_use_servers(several_nodes_test.AmqpHosts rabbitmq)
endif()
if(POSTRIDER_HAS_REDIS)
  postrider_python_test(several_nodes_test.Redirections)
endif()

if(NOT POSTRIDER_HAS_NATS OR NOT POSTRIDER_HAS_REDIS)
  return()
endif()
set(streams publisher_nats publisher_redis test_nats test_redis)

postrider_test(streams_parts_test
  SOURCES streams_parts_test.cpp
  DEPENDS publisher_nats publisher_redis)
postrider_test(streams_conformance_test
  PART connectors FOR */slow_network */tls* *Ten_thousand*
  SOURCES nats_harness.hpp redis_harness.hpp redis_tls_port.hpp streams_conformance_test.cpp
  DEPENDS publisher_conformance ${streams})
postrider_test(streams_faults_test
  SOURCES nats_faults_test.cpp redis_faults_test.cpp redis_sentinel_test.cpp redis_tls_test.cpp
  DEPENDS broker_faults ${streams})

if(TARGET postrider_relay_faults)
  postrider_test(streams_relay_test
    PART faults
    SOURCES streams_relay_test.cpp
    DEPENDS relay_faults ${streams}
    PROPERTIES ${POSTRIDER_POSTGRES_TEST_PROPERTIES})
  add_dependencies(streams_relay_test postrider)
endif()
