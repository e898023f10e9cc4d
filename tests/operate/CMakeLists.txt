# The daemons as monitoring systems, API clients, attackers and browsers see them. In Python, so
# that no client shares code with the server.
if(NOT TARGET postrider OR NOT TARGET postrider_store_sqlite OR NOT TARGET postrider_publisher_http)
  return()
endif()

function(postrider_python_test name label)
  add_test(NAME ${name} COMMAND /usr/bin/python3 -B -m unittest -v ${name}
           WORKING_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}")
  set_tests_properties(${name} PROPERTIES
    LABELS ${label} TIMEOUT 600 SKIP_REGULAR_EXPRESSION "OK \\(skipped="
    ENVIRONMENT "POSTRIDER_TEST_BUILD_DIR=${PROJECT_BINARY_DIR}")
  postrider_label_needs(${label} postrider postrider-manual)
endfunction()

# One test of CTest for each method of the module's one class.
function(postrider_python_tests module class label)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${module}.py)
  file(STRINGS ${module}.py definitions REGEX "^    def test_")
  list(REMOVE_DUPLICATES definitions)  # A subclass may override a test.
  foreach(definition IN LISTS definitions)
    string(REGEX MATCH "test_[A-Za-z0-9_]+" method "${definition}")
    postrider_python_test(${module}.${class}.${method} ${label})
  endforeach()
endfunction()

postrider_python_tests(daemon_test Daemons process)
postrider_python_tests(log_faults_test LogFaults process)
postrider_python_tests(signal_faults_test SignalFaults process)
postrider_python_tests(saga_participant_test SagaParticipant sagas)
postrider_python_tests(job_accidents_test JobAccidents jobs)
postrider_python_tests(metrics_test Metrics process)
postrider_python_tests(telemetry_test Telemetry process)
postrider_python_tests(api_test Api cli)
postrider_python_test(aws_test cli)
if(POSTRIDER_HAS_NATS AND POSTRIDER_HAS_REDIS)
  postrider_python_tests(routes_test Routes cli)
endif()
postrider_python_tests(typed_input_test TypedInput cli)
postrider_python_tests(security_test Security security)
postrider_python_tests(dashboard_test Dashboard browser)
postrider_python_tests(incident_test Incident browser)
if(POSTRIDER_INSTALL)
  postrider_python_test(debian_test package)
endif()
postrider_python_tests(manual_test Manual cli)
postrider_python_tests(container_test Containers package)

foreach(class Sqlite Postgres Mariadb)
  string(TOLOWER ${class} store)
  set(classes ${class})
  if(POSTRIDER_FULL_TESTS AND class MATCHES "Sqlite|Postgres")
    list(APPEND classes TenMillionOn${class})
  endif()
  foreach(name IN LISTS classes)
    if(TARGET postrider_store_${store})
      postrider_python_test(on_call_test.${name} cli)
      if(NOT store STREQUAL "sqlite")
        set_tests_properties(on_call_test.${name} PROPERTIES FIXTURES_REQUIRED ${store})
      endif()
    endif()
  endforeach()
endforeach()

file(GLOB next_migrations
     next_migrations/998_alter_events.up.sql next_migrations/998_alter_events.down.sql
     next_migrations/999_alter_deliveries.up.sql next_migrations/999_alter_deliveries.down.sql)
include(other_versions.cmake)
postrider_python_test(upgrade_test.Sqlite package)
foreach(class Postgres Mariadb)
  string(TOLOWER ${class} store)
  if(TARGET postrider_store_${store})
    postrider_python_test(upgrade_test.${class} package)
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
  postrider_python_test(fresh_debian_test package)
  set_property(TEST fresh_debian_test APPEND PROPERTY LABELS browser)
  get_directory_property(users TESTS)
  list(FILTER users INCLUDE REGEX "^(dist|fresh_debian)_test")
  set_tests_properties(${users} PROPERTIES FIXTURES_REQUIRED "dist;postgres")
endif()

postrider_python_test(lint_test.Lint compile)
if(POSTRIDER_FULL_TESTS)
  postrider_python_test(lint_test.OtherLanguages compile)
endif()

# What the browser shows of a security control belongs to both labels.
get_directory_property(controls TESTS)
list(FILTER controls INCLUDE REGEX "^dashboard_test.*_S[0-9]+_")
set_property(TEST ${controls} APPEND PROPERTY LABELS security)
