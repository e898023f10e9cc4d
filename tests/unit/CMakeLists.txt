# Tests of single classes and functions, without a server and without the built program.

if(TARGET postrider_publisher_file)
  postrider_test(publisher_file_unit_test
    LABEL unit
    SOURCES file_publisher_test.cpp
    DEPENDS publisher_file)
endif()

if(TARGET postrider_registry)
  postrider_test(registry_unit_test
    LABEL unit
    SOURCES registry_test.cpp rotation_test.cpp
    DEPENDS registry)
endif()

if(TARGET postrider_publisher_common)
  postrider_test(publisher_common_unit_test
    LABEL unit
    SOURCES envelope_test.cpp transport_headers_test.cpp
    DEPENDS publisher_common)
endif()

if(TARGET postrider_publisher_amqp)
  postrider_test(publisher_amqp_unit_test
    LABEL unit
    SOURCES
      amqp_errors_test.cpp amqp_mailbox_test.cpp amqp_message_test.cpp confirm_window_test.cpp
    DEPENDS publisher_amqp)
endif()

if(TARGET postrider_consumer_amqp)
  postrider_test(task_message_test
    LABEL jobs
    SOURCES task_message_test.cpp
    DEPENDS consumer_amqp core)
endif()

if(TARGET postrider_publisher_http)
  postrider_test(publisher_http_unit_test
    LABEL unit
    SOURCES http_parts_test.cpp
    DEPENDS publisher_http)
endif()

if(TARGET postrider_config)
  postrider_test(config_unit_test
    LABEL unit
    SOURCES config_fixture.hpp config_input_test.cpp config_test.cpp
    DEPENDS config)
endif()

if(TARGET postrider_observe)
  postrider_test(observe_unit_test
    LABEL unit
    SOURCES log_test.cpp
    DEPENDS observe postrider_dep_json)
endif()

if(TARGET postrider_store_common)
  postrider_test(store_common_unit_test
    LABEL unit
    SOURCES due_finder_test.cpp event_pool_test.cpp store_common_test.cpp sweep_test.cpp
    DEPENDS base store_common)
endif()

if(TARGET postrider_values)
  postrider_test(values_unit_test
    LABEL unit
    SOURCES
      event_template_test.cpp id_table_test.cpp ids_test.cpp pass_report_test.cpp
      relay_options_test.cpp route_test.cpp stderr_observer_test.cpp url_test.cpp
      values_test.cpp webhook_test.cpp
    DEPENDS base values)

  postrider_test(jobs_unit_test
    LABEL unit
    SOURCES job_route_test.cpp job_test.cpp worker_options_test.cpp
    DEPENDS values)
endif()

if(TARGET postrider_store_memory AND TARGET postrider_publisher_memory)
  postrider_test(test_kit_unit_test
    LABEL unit
    SOURCES flaky_publisher_test.cpp memory_store_test.cpp
    DEPENDS store_memory publisher_memory)
endif()

if(TARGET postrider_values)
  postrider_test(handlers_unit_test
    LABEL unit
    SOURCES attempt_test.cpp handlers_test.cpp recording_desk.hpp
    DEPENDS values)
endif()

if(TARGET postrider_runner_thread)
  postrider_test(thread_runner_unit_test
    LABEL jobs
    SOURCES recording_desk.hpp thread_runner_test.cpp
    DEPENDS runner_thread)
endif()

if(TARGET postrider_runner_process)
  postrider_test(process_runner_unit_test
    LABEL jobs
    SOURCES process_frames_test.cpp process_runner_test.cpp recording_desk.hpp
    DEPENDS base runner_process)
endif()

if(TARGET postrider_schedule)
  postrider_test(schedules_unit_test
    LABEL unit
    SOURCES cron_test.cpp schedule_test.cpp slots_test.cpp
    DEPENDS schedule)
endif()

if(TARGET postrider_service)
  postrider_test(service_unit_test
    LABEL unit
    SOURCES service_runner_test.cpp
    DEPENDS service)
endif()
