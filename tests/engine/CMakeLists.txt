postrider_test(engine_unit_test
  LABEL unit
  SOURCES publisher_lane_test.cpp relay_test.cpp
  DEPENDS engine store_memory publisher_memory)

postrider_test(keeper_test
  LABEL jobs
  SOURCES job_table.hpp keeper_test.cpp
  DEPENDS engine publisher_memory store_memory)

postrider_test(worker_source_test
  LABEL jobs
  SOURCES job_table.hpp worker_source_test.cpp
  DEPENDS engine runner_thread)

if(TARGET postrider_publisher_amqp)
  postrider_test(keeper_broker_test
    LABEL jobs
    SOURCES keeper_broker_test.cpp
    DEPENDS engine publisher_amqp store_memory test_rabbitmq
    PROPERTIES ${POSTRIDER_RABBITMQ_TEST_PROPERTIES})
endif()
postrider_test(schedules_test
  LABEL jobs
  SOURCES schedules_test.cpp
  DEPENDS engine publisher_memory store_memory)

postrider_test(worker_test
  LABEL jobs
  SOURCES job_table.hpp worker_guide_test.cpp worker_test.cpp
  DEPENDS engine runner_thread)

if(TARGET postrider_store_sqlite)
  postrider_test(jobs_end_to_end_test
    LABEL jobs
    SOURCES jobs_end_to_end_test.cpp
    DEPENDS engine runner_process runner_thread store_memory store_sqlite)
endif()

if(TARGET postrider AND TARGET postrider_store_sqlite)
  postrider_test(services_stress_test
    LABEL process
    SOURCES services_stress_test.cpp
    DEPENDS core features service test_program test_servers postrider_dep_json)
  add_dependencies(services_stress_test postrider)
endif()
