# The packages, the image and the Helm chart.
postrider_test_folder()

if(POSTRIDER_INSTALL)
  postrider_python_test(debian_test PART packaging)
endif()
postrider_python_tests(container_test Containers)
postrider_python_tests(helm_test Chart)
postrider_python_tests(precompile_test Upgrade)
postrider_python_tests(standard_library_test OlderSystem)

# What `make dist` writes, in roots that have none of our libraries.
if(POSTRIDER_INSTALL AND NOT POSTRIDER_SANITIZE AND TARGET postrider_publisher_redis)
  set(dist "${CMAKE_CURRENT_BINARY_DIR}/dist")
  set_property(GLOBAL APPEND PROPERTY POSTRIDER_FIXTURE_FOLDERS "${dist}")
  set_target_properties(postrider-launcher PROPERTIES EXCLUDE_FROM_ALL OFF)
  postrider_label_needs(packaging dist_inputs)
  add_test(NAME dist.assemble
           COMMAND "${PROJECT_SOURCE_DIR}/scripts/dist" "${PROJECT_BINARY_DIR}" "${dist}")
  add_test(NAME dist.remove COMMAND "${CMAKE_COMMAND}" -E rm -rf "${dist}")
  set_tests_properties(dist.assemble PROPERTIES FIXTURES_SETUP dist TIMEOUT 900)
  set_tests_properties(dist.remove PROPERTIES FIXTURES_CLEANUP dist TIMEOUT 60)

  postrider_python_tests(dist_test Dist)
  postrider_part(packaging
    dist_test.Dist.test_the_tarball_relays_from_postgresql_to_kafka_4_with_scram_and_runs_a_job)
  postrider_python_test(fresh_debian_test PART packaging)
  get_directory_property(users TESTS)
  list(FILTER users INCLUDE REGEX "^(dist|fresh_debian)_test")
  set_tests_properties(${users} PROPERTIES FIXTURES_REQUIRED "dist;postgres")
  postrider_python_test(portable_test)
  set_tests_properties(portable_test PROPERTIES FIXTURES_REQUIRED dist)
endif()
postrider_python_test(arm64_test PART arm64)
set_tests_properties(arm64_test PROPERTIES FIXTURES_REQUIRED postgres)
