# Everything about Kafka. A broker takes seconds to start, so all tests that need one share a process.
if(NOT POSTRIDER_HAS_KAFKA)
  return()
endif()

postrider_test_library(test_kafka
  SOURCES broker.hpp broker.cpp cluster.hpp cluster.cpp
  DEPENDS base test_servers test_rabbitmq postrider_dep_rdkafka postrider_dep_fmt)

postrider_test(kafka_test
  LABEL conformance
  SOURCES
    consumer_faults_test.cpp
    parts_test.cpp
    publisher_conformance_test.cpp
    publisher_faults_test.cpp
  DEPENDS consumer_kafka publisher_kafka publisher_conformance test_kafka
  ONE_PROCESS ON)
set_tests_properties(kafka_test PROPERTIES LABELS "conformance;chaos" TIMEOUT 1200)
