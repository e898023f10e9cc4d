# What runs the attempts of jobs, with real processes and real signals.
postrider_test_folder()

if(TARGET postrider_runner_exec)
  postrider_test(runner_exec_unit_test
    SOURCES result_line_test.cpp runner_kit.hpp
    DEPENDS runner_exec)

  add_executable(exec-worker exec_worker_main.cpp)
  postrider_compile_flags(exec-worker)
  target_include_directories(exec-worker PRIVATE "${PROJECT_SOURCE_DIR}/tests")
  target_link_libraries(exec-worker PRIVATE postrider::runner_exec)
  set_target_properties(exec-worker
    PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/tests")

  postrider_test(exec_runner_test
    SOURCES exec_faults_test.cpp exec_fixture.hpp exec_runner_test.cpp
    DEPENDS runner_exec test_servers)
  add_dependencies(exec_runner_test exec-worker)
  target_compile_definitions(exec_runner_test
    PRIVATE "POSTRIDER_EXEC_WORKER=\"$<TARGET_FILE:exec-worker>\"")
endif()

if(TARGET postrider_runner_stdio)
  postrider_test(stdio_runner_test
    SOURCES stdio_runner_test.cpp
    DEPENDS runner_stdio test_servers)
  target_compile_definitions(stdio_runner_test PRIVATE
    "POSTRIDER_REFERENCE_HANDLER=\"${PROJECT_SOURCE_DIR}/tests/clients/protocol/reference_handler.py\"")
endif()

if(TARGET postrider_runner_http)
  postrider_test(http_runner_test
    SOURCES http_runner_test.cpp scripted_endpoint.hpp scripted_endpoint.cpp
    DEPENDS runner_http test_servers)
endif()

# The authority stands beside RabbitMQ, which was the first to need one.
if(TARGET postrider_runner_http AND TARGET postrider_test_rabbitmq)
  postrider_test(http_tls_test
    SOURCES http_tls_test.cpp
    DEPENDS runner_http test_rabbitmq)
endif()

if(TARGET postrider_runner_exec AND TARGET postrider_store_sqlite)
  postrider_test(python_handler_test
    SOURCES python_handler_test.cpp
    DEPENDS runner_exec test_servers postrider_dep_sqlite3)
endif()

if(TARGET postrider_runner_thread)
  postrider_test(thread_runner_unit_test
    SOURCES ../../../unit/recording_desk.hpp thread_runner_test.cpp
    DEPENDS runner_thread)
endif()

if(TARGET postrider_runner_process)
  postrider_test(process_runner_unit_test
    SOURCES process_frames_test.cpp process_runner_test.cpp ../../../unit/recording_desk.hpp
    DEPENDS base runner_process)
endif()
