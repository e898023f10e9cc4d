# The README, the manual and its site.
postrider_test_folder()

postrider_python_test(first_pages_test.Coverage)
postrider_database_test(first_pages_test.OnSqlite)
if(POSTRIDER_HAS_POSTGRES)
  postrider_database_test(first_pages_test.OnPostgres)
  if(POSTRIDER_HAS_RABBITMQ)
    postrider_python_test(first_pages_test.WithRabbitmq)
    postrider_use_servers(first_pages_test.WithRabbitmq postgres rabbitmq)
  endif()
endif()

postrider_python_tests(manual_test Manual)
postrider_python_test(first_pages_test.Integrations PART packaging)
postrider_python_test(site_test PART packaging)
