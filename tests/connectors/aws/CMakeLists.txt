# SQS and SNS, against moto. It starts slowly, so each program runs in one process.
postrider_test_folder()

if(NOT TARGET postrider_publisher_aws)
  return()
endif()

postrider_test_library(test_aws
  SOURCES aws_options.hpp aws_server.hpp aws_server.cpp
  DEPENDS publisher_aws test_servers postrider_dep_curl postrider_dep_json)

# moto needs most of a minute for ten thousand messages. FIFO queues stand for the tests that wait.
postrider_test(aws_test
  PART connectors FOR *Ten_thousand* */sqs_standard */sns_standard *Wakes_from*/sns_fifo
                   *answer*/sns_fifo *window*/sns_fifo
  SOURCES aws_identity_test.cpp aws_parts_test.cpp aws_publisher_test.cpp
  DEPENDS test_aws publisher_conformance
  ONE_PROCESS ON)

if(TARGET postrider_test_consumer_suite)
  add_executable(sqs-receiver sqs_receiver_main.cpp)
  postrider_test_flags(sqs-receiver)
  target_link_libraries(sqs-receiver PRIVATE postrider_test_receiver_program postrider_consumer_aws)
  set_target_properties(sqs-receiver PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/bin")

  postrider_test(sqs_consumer_test
    PART connectors
    SOURCES sqs_consumer_test.cpp
    DEPENDS consumer_aws test_aws test_consumer_suite
    ONE_PROCESS ON)
  add_dependencies(sqs_consumer_test sqs-receiver)
  postrider_part_needs(connectors sqs-receiver)
endif()
