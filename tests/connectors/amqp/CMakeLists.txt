# RabbitMQ.
postrider_test_folder()

if(TARGET postrider_publisher_amqp)
  postrider_test(publisher_amqp_unit_test
    SOURCES
      amqp_errors_test.cpp amqp_mailbox_test.cpp amqp_message_test.cpp confirm_window_test.cpp
    DEPENDS publisher_amqp)
endif()

# RabbitMQ: one server for all test processes, see tests/support/servers. Tests take turns at it.
if(TARGET postrider_publisher_amqp)
  postrider_test(amqp_scripted_faults_test
    SOURCES amqp_scripted_faults_test.cpp
    DEPENDS publisher_amqp test_rabbitmq)
  postrider_test(amqp_faults_test
    SOURCES amqp_faults_test.cpp
    DEPENDS publisher_amqp test_rabbitmq
    PROPERTIES ${POSTRIDER_RABBITMQ_TEST_PROPERTIES})
endif()

if(TARGET postrider_consumer_amqp)
  postrider_test(amqp_task_source_test
    SOURCES amqp_task_source_test.cpp
    DEPENDS consumer_amqp core publisher_amqp test_rabbitmq
    PROPERTIES ${POSTRIDER_RABBITMQ_TEST_PROPERTIES})
endif()

if(TARGET postrider_publisher_amqp AND TARGET postrider_publisher_conformance)
  postrider_test(amqp_publisher_test
    PART connectors FOR */stream */slow_network */tls *Ten_thousand*
    SOURCES amqp_publisher_test.cpp
    DEPENDS publisher_amqp publisher_conformance test_rabbitmq
    PROPERTIES ${POSTRIDER_RABBITMQ_TEST_PROPERTIES})
endif()
