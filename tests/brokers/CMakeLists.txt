# The faults that all brokers have, and the brokers whose servers start per test: NATS and Redis.
postrider_test_library(test_sender
  SOURCES ../conformance/publisher_builders.cpp
  DEPENDS base values)
postrider_suite(broker_faults
  SOURCES broker_faults.hpp broker_faults.cpp broker_harness.hpp
  DEPENDS test_sender test_servers)

if(NOT POSTRIDER_HAS_NATS OR NOT POSTRIDER_HAS_REDIS)
  return()
endif()
set(streams publisher_nats publisher_redis test_nats test_redis)

postrider_test(streams_parts_test
  LABEL unit
  SOURCES streams_parts_test.cpp
  DEPENDS publisher_nats publisher_redis)
postrider_test(streams_conformance_test
  LABEL conformance
  SOURCES nats_harness.hpp redis_harness.hpp streams_conformance_test.cpp
  DEPENDS publisher_conformance ${streams})
postrider_test(streams_faults_test
  LABEL chaos
  SOURCES nats_faults_test.cpp redis_faults_test.cpp
  DEPENDS broker_faults ${streams})
