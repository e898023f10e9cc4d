# Whole deployments under faults, and `postrider verify`, which judges them. In Python, so that writers
# and readers share no code with the product. Each test starts its own servers.
if(NOT COMMAND postrider_python_test OR NOT POSTRIDER_HAS_POSTGRES)
  return()
endif()

postrider_python_test(verify_test.OnSqlite cli)
postrider_python_test(verify_test.OnPostgres cli)
if(POSTRIDER_HAS_MARIADB)
  postrider_python_test(verify_test.OnMariadb cli)
  postrider_python_test(frozen_settle_test chaos)
endif()
postrider_python_test(history_test cli)
postrider_python_tests(purge_test Purge chaos)
if(POSTRIDER_HAS_REDIS)
  postrider_python_tests(chaos_test Chaos chaos)
  postrider_python_tests(partition_test Partitions chaos)
endif()
