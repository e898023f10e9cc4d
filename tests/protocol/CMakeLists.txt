# Long-lived handlers and `postrider receive`, from outside. conformance.py is also the suite that
# every client runs.
if(NOT TARGET postrider OR NOT TARGET postrider_store_sqlite OR NOT TARGET postrider_publisher_http)
  return()
endif()

function(postrider_protocol_test name label)
  add_test(NAME protocol.${name} COMMAND /usr/bin/python3 -B -m unittest -v ${name}
           WORKING_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}")
  set_tests_properties(protocol.${name} PROPERTIES
    LABELS ${label} TIMEOUT 600 SKIP_REGULAR_EXPRESSION "OK \\(skipped="
    ENVIRONMENT "POSTRIDER_TEST_BUILD_DIR=${PROJECT_BINARY_DIR}")
  postrider_use_servers(protocol.${name} ${ARGN})
  postrider_label_needs(${label} postrider)
endfunction()

postrider_protocol_test(conformance jobs)
postrider_protocol_test(bad_handlers_test jobs)
postrider_protocol_test(receive_test.Sqlite consumers)
if(TARGET postrider_store_postgres)
  postrider_protocol_test(receive_test.Postgres consumers postgres)
endif()
if(TARGET postrider_store_mariadb)
  postrider_protocol_test(receive_test.Mariadb consumers mariadb)
  postrider_protocol_test(receive_test.Mysql consumers mysql)
endif()
if(TARGET postrider_consumer_redis)
  postrider_protocol_test(brokers_test.Redis consumers)
endif()
if(TARGET postrider_consumer_nats)
  postrider_protocol_test(brokers_test.Nats consumers)
endif()
if(TARGET postrider_consumer_amqp)
  postrider_protocol_test(brokers_test.Rabbitmq consumers rabbitmq)
endif()
if(TARGET postrider_consumer_kafka AND POSTRIDER_FULL_TESTS)
  postrider_protocol_test(brokers_test.Kafka consumers)
endif()
