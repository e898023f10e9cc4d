# What a newcomer runs and copies first. The programs are built by examples/.
postrider_test_folder()

postrider_database_test(php_test.OnSqlite PART php FIXTURES dist)
if(POSTRIDER_HAS_POSTGRES)
  postrider_database_test(php_test.OnPostgres PART php FIXTURES dist)
endif()
if(POSTRIDER_HAS_MARIADB)
  postrider_database_test(php_test.OnMysql PART php FIXTURES dist)
  postrider_database_test(php_test.OnMariadb PART php FIXTURES dist)
endif()

if(NOT TARGET example_demo)
  return()
endif()

postrider_test(transcripts_test
  SOURCES
    example_service.hpp
    demo_test.cpp
    transcripts_test.cpp
  DEPENDS test_program test_servers)
add_dependencies(transcripts_test
  example_demo example_dual_write example_flaky_broker example_outbox example_three_jobs)

postrider_test(shop_example_test
  SOURCES
    example_service.hpp example_service.cpp
    shop_test.cpp
  DEPENDS postrider_examples_common test_servers)
add_dependencies(shop_example_test example_shop)

if(TARGET postrider_publisher_conformance)
  postrider_test(http_publisher_test
    SOURCES http_publisher_test.cpp
    DEPENDS postrider_examples_common publisher_conformance)
endif()

if(TARGET postrider)
  postrider_test(producers_test
    SOURCES
      example_service.hpp example_service.cpp
      producers_test.cpp
    DEPENDS test_program postrider_examples_common test_servers postrider_dep_json
    PROPERTIES ${POSTRIDER_POSTGRES_TEST_PROPERTIES})
  add_dependencies(producers_test postrider example_shop)
  if(TARGET postrider_store_postgres)
    target_link_libraries(producers_test PRIVATE postrider::test_postgres_database)
    target_compile_definitions(producers_test PRIVATE EXAMPLES_TEST_POSTGRES=1)
  endif()
endif()

if(TARGET postrider AND TARGET postrider_publisher_amqp)
  postrider_test(shop_rabbitmq_test
    SOURCES
      example_service.hpp example_service.cpp
      shop_rabbitmq_test.cpp
    DEPENDS test_program postrider_examples_common test_rabbitmq
    PROPERTIES ${POSTRIDER_RABBITMQ_TEST_PROPERTIES})
  add_dependencies(shop_rabbitmq_test postrider example_shop example_delivery)
endif()
