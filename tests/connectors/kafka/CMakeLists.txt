# Everything about Kafka. A broker takes seconds to start, so these tests share one process.
postrider_test_folder()

if(NOT POSTRIDER_HAS_KAFKA)
  return()
endif()

postrider_test_library(test_kafka
  SOURCES broker.hpp broker.cpp cluster.hpp cluster.cpp
  DEPENDS base test_servers postrider_dep_rdkafka postrider_dep_fmt)

postrider_test(kafka_test
  PART connectors FOR Kafka/RelayFaults.* Kafka/PublisherConformance.*/mock *Ten_thousand*
  SOURCES
    consumer_faults_test.cpp
    parts_test.cpp
    publisher_conformance_test.cpp
    publisher_faults_test.cpp
  DEPENDS consumer_kafka publisher_kafka publisher_conformance test_kafka
  ONE_PROCESS ON)
set_tests_properties(kafka_test PROPERTIES TIMEOUT 1200)

if(TARGET postrider_store_sqlite)
  add_executable(kafka-receiver receiver_main.cpp)
  postrider_test_flags(kafka-receiver)
  target_link_libraries(kafka-receiver PRIVATE postrider::test_receiver_program postrider::consumer_kafka)
  set_target_properties(kafka-receiver PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/bin")

  target_sources(kafka_test PRIVATE consumer_conformance_test.cpp)
  target_link_libraries(kafka_test PRIVATE postrider::test_consumer_suite)
  add_dependencies(kafka_test kafka-receiver)
endif()

if(TARGET postrider_store_postgres)
  target_sources(kafka_test PRIVATE relay_faults_test.cpp relay_test.cpp)
  target_link_libraries(kafka_test PRIVATE postrider::test_program postrider::test_postgres_database)
  target_link_libraries(kafka_test PRIVATE postrider::relay_faults)
  add_dependencies(kafka_test postrider)
  set_tests_properties(kafka_test PROPERTIES ${POSTRIDER_POSTGRES_TEST_PROPERTIES})
endif()

if(POSTRIDER_HAS_KAFKA)
  postrider_python_test(kafka_login_test)
endif()
