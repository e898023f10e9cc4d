# What is purged and erased.
postrider_test_folder()

postrider_database_tests(retention_test OnSqlite)
if(POSTRIDER_HAS_POSTGRES)
  postrider_database_tests(retention_test OnPostgres)
  postrider_database_test(partitions_test.OnPostgres)
endif()
if(POSTRIDER_HAS_MARIADB)
  postrider_database_tests(retention_test OnMariadb PART mariadb)
  postrider_database_test(retention_test.OnMysql)
  postrider_database_test(aggregate_locks_test.OnMariadb PART mariadb)
  postrider_database_test(aggregate_locks_test.OnMysql)
  postrider_database_test(partitions_test.OnMariadb PART mariadb)
  postrider_database_test(partitions_test.OnMysql PART stores)
endif()

postrider_python_test(purge_test.Purge)
postrider_python_test(purge_test.Ranges)
