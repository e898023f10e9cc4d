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
if(TARGET postrider_store_postgres)
  target_sources(kafka_test PRIVATE relay_test.cpp)
  target_link_libraries(kafka_test PRIVATE postrider::test_program postrider::test_postgres_database)
  add_dependencies(kafka_test postrider)
  set_tests_properties(kafka_test PROPERTIES ${POSTRIDER_POSTGRES_TEST_PROPERTIES})
endif()
set_tests_properties(kafka_test PROPERTIES LABELS "conformance;chaos" TIMEOUT 1200)
