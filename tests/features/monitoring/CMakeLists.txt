# Health, metrics, alerts and what an operator asks during an incident.
postrider_test_folder()

postrider_python_tests(daemon_test Daemons)
postrider_python_tests(backlog_test Backlogs)
postrider_python_test(every_store_test.EveryStore)
postrider_python_tests(metrics_test Metrics)
postrider_python_tests(problems_test Problems)
postrider_python_tests(telemetry_test Telemetry)

postrider_python_test(on_call_test.Sqlite)
postrider_python_test(on_call_test.TenMillionOnSqlite PART millions)
set_tests_properties(on_call_test.TenMillionOnSqlite PROPERTIES TIMEOUT 1500)
if(TARGET postrider_store_postgres)
  postrider_python_test(every_store_test.OnPostgres)
  postrider_python_test(problems_on_servers_test.OnPostgres)
  postrider_python_test(problems_on_servers_test.ManyOnPostgres)
  set_tests_properties(problems_on_servers_test.OnPostgres problems_on_servers_test.ManyOnPostgres
                       PROPERTIES FIXTURES_REQUIRED postgres)
  postrider_python_test(on_call_test.Postgres)
  postrider_python_test(on_call_test.TenMillionOnPostgres PART millions)
  set_tests_properties(every_store_test.OnPostgres on_call_test.Postgres on_call_test.TenMillionOnPostgres
                       PROPERTIES FIXTURES_REQUIRED postgres)
  set_tests_properties(on_call_test.TenMillionOnPostgres PROPERTIES TIMEOUT 1500)
endif()
if(TARGET postrider_store_mariadb)
  foreach(cell IN ITEMS Mysql:stores Mysql.test_one_search_finds_an_old_event_by_each_of_its_fields
                        Mysql.test_check_sees_a_writer_that_waits_for_an_aggregate
                        Mysql.test_only_jobs_need_a_worker_and_no_relay_and_have_a_history
                        Mysql.test_a_blocked_event_names_its_dead_letter_and_can_be_discarded)
    postrider_split_part(${cell} name part)
    postrider_python_test(on_call_test.${name} PART ${part})
    postrider_use_mysql(on_call_test.${name})
  endforeach()
  postrider_python_test(on_call_test.Mariadb PART mariadb)
  set_tests_properties(on_call_test.Mariadb PROPERTIES FIXTURES_REQUIRED mariadb)
endif()
if(TARGET postrider_store_postgres)
  postrider_database_test(readiness_test.OnPostgres)
endif()
