# The worker, the keeper and schedules inside one process.
postrider_test_folder()

postrider_test(keeper_test
  SOURCES job_table.hpp keeper_test.cpp
  DEPENDS engine publisher_memory store_memory)

postrider_test(worker_source_test
  SOURCES job_table.hpp worker_source_test.cpp
  DEPENDS engine runner_thread)

if(TARGET postrider_publisher_amqp)
  postrider_test(keeper_broker_test
    SOURCES keeper_broker_test.cpp
    DEPENDS engine publisher_amqp store_memory test_rabbitmq
    PROPERTIES ${POSTRIDER_RABBITMQ_TEST_PROPERTIES})
endif()
postrider_test(schedules_test
  SOURCES schedules_test.cpp
  DEPENDS engine publisher_memory test_sqlite_database)

postrider_test(worker_test
  SOURCES job_table.hpp worker_guide_test.cpp worker_test.cpp
  DEPENDS engine runner_thread)

if(TARGET postrider_store_sqlite)
  postrider_test(jobs_end_to_end_test
    SOURCES jobs_end_to_end_test.cpp
    DEPENDS engine runner_process runner_thread store_sqlite)
endif()
