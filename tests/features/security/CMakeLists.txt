# The controls of docs/internals/controls.md.
postrider_test_folder()

postrider_python_tests(build_test Build)
postrider_python_test(environment_test.OnSqlite)
postrider_python_tests(host_test Host)
postrider_python_tests(input_test HostileInput)
postrider_python_tests(transport_test Transport)
postrider_database_tests(excerpts_test OnSqlite)
if(POSTRIDER_HAS_POSTGRES)
  postrider_database_tests(grants_test OnPostgres)
  postrider_database_tests(excerpts_test OnPostgres)
  postrider_database_tests(postgres_test OnPostgres)
  postrider_database_tests(api_roles_test OnPostgres)
  postrider_database_test(environment_test.OnPostgres)
  postrider_database_tests(markers_test OnPostgres)
endif()
if(POSTRIDER_HAS_MARIADB)
  postrider_database_tests(grants_test OnMariadb PART mariadb)
  postrider_database_tests(excerpts_test OnMariadb PART mariadb)
  postrider_database_test(grants_test.OnMysql)
  postrider_database_test(excerpts_test.OnMysql)
endif()

add_test(NAME find_canaries_self_test
         COMMAND "${PROJECT_SOURCE_DIR}/scripts/find-canaries" --self-test)
set_tests_properties(find_canaries_self_test PROPERTIES TIMEOUT 60)

postrider_python_tests(security_test Security)
