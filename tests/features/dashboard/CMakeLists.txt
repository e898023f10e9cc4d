# The admin API, and the dashboard in Chromium.
postrider_test_folder()

postrider_python_tests(api_test Api)
postrider_python_tests(dashboard_test Dashboard)
get_directory_property(large TESTS)
list(FILTER large INCLUDE REGEX "^dashboard_test.*million")
postrider_part(millions ${large})
postrider_python_tests(incident_test Incident)
postrider_python_test(job_incident_test.Sqlite)
if(TARGET postrider_store_postgres)
  postrider_python_test(job_incident_test.MillionOnPostgres PART millions)
  set_tests_properties(job_incident_test.MillionOnPostgres PROPERTIES FIXTURES_REQUIRED postgres)
endif()
