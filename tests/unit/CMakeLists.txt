# Tests of single classes and functions, without a server and without the built program.
postrider_test_folder()

if(TARGET postrider_publisher_file)
  postrider_test(publisher_file_unit_test
    SOURCES file_publisher_test.cpp
    DEPENDS publisher_file)
endif()

if(TARGET postrider_registry_all)
  postrider_test(registry_unit_test
    SOURCES registry_test.cpp rotation_test.cpp
    DEPENDS registry_all)
endif()

if(TARGET postrider_publisher_common)
  postrider_test(publisher_common_unit_test
    SOURCES envelope_test.cpp transport_headers_test.cpp
    DEPENDS publisher_common)
endif()

if(TARGET postrider_registry_all)
  postrider_test(config_unit_test
    SOURCES config_fixture.hpp config_input_test.cpp config_test.cpp
    DEPENDS config registry_all)
endif()

if(TARGET postrider_observe)
  postrider_test(observe_unit_test
    SOURCES log_test.cpp
    DEPENDS observe postrider_dep_json)
endif()

if(TARGET postrider_store_common)
  postrider_test(store_common_unit_test
    SOURCES due_finder_test.cpp event_pool_test.cpp shrinking_batch_test.cpp store_common_test.cpp
            server_budget_test.cpp sweep_test.cpp
    DEPENDS base store_common)
endif()

if(TARGET postrider_values)
  postrider_test(values_unit_test
    SOURCES
      event_template_test.cpp id_table_test.cpp ids_test.cpp pass_report_test.cpp
      relay_options_test.cpp route_test.cpp stderr_observer_test.cpp system_test.cpp url_test.cpp
      values_test.cpp webhook_test.cpp
    DEPENDS base values)

  postrider_test(jobs_unit_test
    SOURCES job_route_test.cpp job_test.cpp worker_options_test.cpp
    DEPENDS values)
endif()

if(TARGET postrider_publisher_memory)
  postrider_test(test_kit_unit_test
    SOURCES flaky_publisher_test.cpp memory_store_test.cpp
    DEPENDS store_memory publisher_memory)
endif()

if(TARGET postrider_values)
  postrider_test(handlers_unit_test
    SOURCES attempt_test.cpp handlers_test.cpp recording_desk.hpp
    DEPENDS values)
endif()

if(TARGET postrider_schedule)
  postrider_test(schedules_unit_test
    SOURCES cron_test.cpp schedule_test.cpp slots_test.cpp time_zone_test.cpp
    DEPENDS schedule test_servers)
endif()

if(TARGET postrider_service)
  postrider_test(service_unit_test
    SOURCES executor_test.cpp service_runner_test.cpp step_limit_test.cpp
    DEPENDS service)
endif()
