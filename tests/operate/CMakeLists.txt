# The daemons as monitoring systems, API clients, attackers and browsers see them. In Python, so
# that no client shares code with the server.
if(NOT TARGET postrider OR NOT TARGET postrider_store_sqlite OR NOT TARGET postrider_publisher_http)
  return()
endif()

# postrider_python_test(<module>[.<class>[.<method>]] <label> [PART <part> | AGAIN_IN <part>])
#
# AGAIN_IN is for a test that does more when POSTRIDER_TEST_FULL is set, as it is in every part.
function(postrider_python_test name label)
  cmake_parse_arguments(PARSE_ARGV 2 arg "" "PART;AGAIN_IN" "")
  set(command /usr/bin/python3 -B -m unittest -v ${name})
  add_test(NAME ${name} COMMAND ${command} WORKING_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}")
  postrider_part("${arg_PART}" ${name})
  if(arg_AGAIN_IN)
    postrider_repeat_in_part(${arg_AGAIN_IN} ${name} ${command})
  endif()
  set_tests_properties(${name} PROPERTIES
    LABELS ${label} TIMEOUT 600 SKIP_REGULAR_EXPRESSION "OK \\(skipped="
    ENVIRONMENT "POSTRIDER_TEST_BUILD_DIR=${PROJECT_BINARY_DIR}")
  postrider_label_needs(${label} postrider postrider-manual)
endfunction()

# postrider_python_tests(<module> <class> <label> [PART <part>])
#
# One test of CTest for each method of the module's one class.
function(postrider_python_tests module class label)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${module}.py)
  file(STRINGS ${module}.py definitions REGEX "^    def test_")
  list(REMOVE_DUPLICATES definitions)  # A subclass may override a test.
  foreach(definition IN LISTS definitions)
    string(REGEX MATCH "test_[A-Za-z0-9_]+" method "${definition}")
    postrider_python_test(${module}.${class}.${method} ${label} ${ARGN})
  endforeach()
endfunction()

postrider_python_tests(daemon_test Daemons process)
postrider_python_tests(log_faults_test LogFaults process)
postrider_python_tests(signal_faults_test SignalFaults process)
postrider_python_tests(saga_participant_test SagaParticipant sagas)
postrider_python_tests(job_accidents_test JobAccidents jobs)
postrider_python_tests(backlog_test Backlogs process)
if(NOT POSTRIDER_SANITIZE)  # Sanitizers reserve more address space than the limits allow.
  postrider_python_tests(shortage_test Shortage process)
endif()
postrider_python_tests(metrics_test Metrics process)
postrider_python_tests(telemetry_test Telemetry process)
postrider_python_tests(api_test Api cli)
postrider_python_test(aws_test cli)
if(TARGET postrider_store_postgres AND TARGET postrider_store_mariadb)
  postrider_python_test(rds_test cli)
  postrider_use_servers(rds_test postgres)
  set_property(TEST rds_test APPEND PROPERTY ENVIRONMENT "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/security")
endif()
if(POSTRIDER_HAS_NATS AND POSTRIDER_HAS_REDIS)
  postrider_python_tests(routes_test Routes cli)
endif()
postrider_python_tests(typed_input_test TypedInput cli)
postrider_python_tests(security_test Security security)
postrider_python_tests(dashboard_test Dashboard browser)
get_directory_property(large TESTS)
list(FILTER large INCLUDE REGEX "^dashboard_test.*million")
postrider_part(millions ${large})
postrider_python_tests(incident_test Incident browser)
postrider_python_test(job_incident_test.Sqlite browser)
if(TARGET postrider_store_postgres)
  postrider_python_test(job_incident_test.MillionOnPostgres browser PART millions)
  set_tests_properties(job_incident_test.MillionOnPostgres PROPERTIES FIXTURES_REQUIRED postgres)
endif()
if(POSTRIDER_INSTALL)
  postrider_python_test(debian_test package PART package)
endif()
postrider_python_tests(manual_test Manual cli)
postrider_python_tests(container_test Containers package)
postrider_python_tests(helm_test Chart package)

postrider_python_test(on_call_test.Sqlite cli)
postrider_python_test(on_call_test.TenMillionOnSqlite cli PART millions)
set_tests_properties(on_call_test.TenMillionOnSqlite PROPERTIES TIMEOUT 1500)
if(TARGET postrider_store_postgres)
  postrider_python_test(on_call_test.Postgres cli)
  postrider_python_test(on_call_test.TenMillionOnPostgres cli PART millions)
  set_tests_properties(on_call_test.Postgres on_call_test.TenMillionOnPostgres
                       PROPERTIES FIXTURES_REQUIRED postgres)
  set_tests_properties(on_call_test.TenMillionOnPostgres PROPERTIES TIMEOUT 1500)
endif()
if(TARGET postrider_store_mariadb)
  foreach(cell IN ITEMS Mysql:databases Mysql.test_one_search_finds_an_old_event_by_each_of_its_fields
                        Mysql.test_check_sees_a_writer_that_waits_for_an_aggregate
                        Mysql.test_only_jobs_need_a_worker_and_no_relay_and_have_a_history
                        Mysql.test_a_blocked_event_names_its_dead_letter_and_can_be_discarded)
    postrider_split_part(${cell} name part)
    postrider_python_test(on_call_test.${name} cli PART ${part})
    postrider_use_mysql(on_call_test.${name})
  endforeach()
  postrider_python_test(on_call_test.Mariadb cli PART mariadb)
  set_tests_properties(on_call_test.Mariadb PROPERTIES FIXTURES_REQUIRED mariadb)
endif()

file(GLOB next_migrations
     next_migrations/998_alter_events.up.sql next_migrations/998_alter_events.down.sql
     next_migrations/999_alter_deliveries.up.sql next_migrations/999_alter_deliveries.down.sql)
include(other_versions.cmake)
postrider_python_test(upgrade_test.Sqlite package PART package)
foreach(cell Postgres Mariadb:mariadb)
  postrider_split_part(${cell} class part)
  string(TOLOWER ${class} store)
  if(TARGET postrider_store_${store})
    postrider_python_test(upgrade_test.${class} package PART ${part})
    set_tests_properties(upgrade_test.${class} PROPERTIES FIXTURES_REQUIRED ${store})
  endif()
endforeach()
postrider_label_needs(package,browser postrider-previous postrider-next)

# What `make dist` writes, in roots that have none of our libraries.
if(POSTRIDER_INSTALL AND NOT POSTRIDER_SANITIZE AND TARGET postrider_publisher_redis)
  set(dist "${CMAKE_CURRENT_BINARY_DIR}/dist")
  set_property(GLOBAL APPEND PROPERTY POSTRIDER_FIXTURE_FOLDERS "${dist}")
  set_target_properties(postrider-launcher PROPERTIES EXCLUDE_FROM_ALL OFF)
  postrider_label_needs(package,browser dist_inputs)
  add_test(NAME dist.assemble
           COMMAND "${PROJECT_SOURCE_DIR}/scripts/dist" "${PROJECT_BINARY_DIR}" "${dist}")
  add_test(NAME dist.remove COMMAND "${CMAKE_COMMAND}" -E rm -rf "${dist}")
  set_tests_properties(dist.assemble PROPERTIES FIXTURES_SETUP dist LABELS package TIMEOUT 300)
  set_tests_properties(dist.remove PROPERTIES FIXTURES_CLEANUP dist LABELS package TIMEOUT 60)

  postrider_python_tests(dist_test Dist package)
  postrider_part(package
    dist_test.Dist.test_the_tarball_relays_from_postgresql_to_kafka_4_with_scram_and_runs_a_job)
  postrider_python_test(fresh_debian_test package PART package)
  set_property(TEST fresh_debian_test APPEND PROPERTY LABELS browser)
  get_directory_property(users TESTS)
  list(FILTER users INCLUDE REGEX "^(dist|fresh_debian)_test")
  set_tests_properties(${users} PROPERTIES FIXTURES_REQUIRED "dist;postgres")
  postrider_python_test(portable_test package)
  set_tests_properties(portable_test PROPERTIES FIXTURES_REQUIRED dist)
endif()

postrider_python_test(lint_test.Lint compile PART package)
postrider_python_test(lint_test.OtherLanguages compile PART package)
postrider_python_test(site_test browser PART package)
postrider_python_test(arm64_test package PART arm64)
set_tests_properties(arm64_test PROPERTIES FIXTURES_REQUIRED postgres)

# What the browser shows of a security control belongs to both labels.
get_directory_property(controls TESTS)
list(FILTER controls INCLUDE REGEX "^dashboard_test.*_S[0-9]+_")
set_property(TEST ${controls} APPEND PROPERTY LABELS security)
