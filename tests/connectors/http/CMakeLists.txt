# Webhooks.
postrider_test_folder()

if(TARGET postrider_publisher_http)
  postrider_test(publisher_http_unit_test
    SOURCES http_parts_test.cpp
    DEPENDS publisher_http)
endif()

if(TARGET postrider_publisher_http AND TARGET postrider_publisher_conformance)
  postrider_test(http_destination_test
    PART connectors FOR */slow_network
    SOURCES http_destination_test.cpp
    DEPENDS publisher_http publisher_conformance test_servers)
endif()

if(TARGET postrider_publisher_http)
  postrider_test(http_faults_test
    SOURCES http_answers_test.cpp http_faults_test.cpp http_sender.hpp
    DEPENDS publisher_http test_servers)
  postrider_test(http_addresses_test
    SOURCES http_addresses_test.cpp http_sender.hpp ../../support/fake_resolver.cpp
    DEPENDS publisher_http test_servers)
  postrider_test(http_relay_test
    SOURCES http_relay_test.cpp http_sender.hpp
    DEPENDS engine publisher_http store_memory test_servers)
  # libcurl asks this program's own resolver.
  set_target_properties(http_addresses_test PROPERTIES ENABLE_EXPORTS ON)
  target_link_libraries(http_addresses_test PRIVATE ${CMAKE_DL_LIBS})
endif()

# The authority stands beside RabbitMQ, which was the first to need one.
if(TARGET postrider_publisher_http AND TARGET postrider_test_rabbitmq)
  postrider_test(http_tls_faults_test
    SOURCES http_sender.hpp http_tls_faults_test.cpp
    DEPENDS publisher_http test_rabbitmq)
endif()
