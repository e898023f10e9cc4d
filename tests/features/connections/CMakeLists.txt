# Poolers, managed servers and credentials.
postrider_test_folder()

if(POSTRIDER_HAS_POSTGRES)
  postrider_database_test(pooler_test.OnPostgres)
  postrider_database_test(managed_server_test.OnPostgres)
  postrider_database_test(full_server_test.OnPostgres)
  postrider_python_test(full_server_test.FortyWorkersOnPostgres PART stores)
  postrider_database_test(moved_address_test.OnPostgres)
endif()

if(POSTRIDER_HAS_POSTGRES AND POSTRIDER_HAS_MARIADB)
  postrider_test(pool_test
    SOURCES pool_test.cpp
    DEPENDS test_postgres_database test_mariadb_database
    ONE_PROCESS ON)
  postrider_use_servers(pool_test postgres mariadb)
endif()

postrider_python_test(failover_test.Postgres)
postrider_python_test(idle_test.Postgres)
postrider_python_test(rotation_test.Postgres)
if(POSTRIDER_HAS_MARIADB)
  postrider_python_test(failover_test.Mysql PART stores)
  postrider_database_test(full_server_test.OnMariadb PART mariadb)
  postrider_database_test(moved_address_test.OnMariadb PART mariadb)
  postrider_database_test(moved_address_test.OnMysql PART stores)
  postrider_python_test(mysql_production_test FIXTURES mariadb)
  postrider_python_test(rotation_test.Mysql FIXTURES mysql PART stores)
endif()
if(TARGET postrider_publisher_amqp)
  postrider_python_test(rotation_test.Rabbitmq FIXTURES rabbitmq PART connectors)
  set_tests_properties(rotation_test.Rabbitmq PROPERTIES RESOURCE_LOCK rabbitmq)
endif()
if(POSTRIDER_HAS_KAFKA)
  postrider_python_test(rotation_test.Kafka PART connectors)
endif()

if(TARGET postrider_store_postgres AND TARGET postrider_store_mariadb)
  postrider_python_test(rds_test)
  postrider_use_servers(rds_test postgres)
endif()

# Runs a test program again through PgBouncer in transaction mode, as pooled/<program>.
function(postrider_test_pooled program part filter)
  if(TARGET ${program})
    add_test(NAME pooled/${program} COMMAND ${program} "--gtest_filter=${filter}")
    postrider_part("${part}" pooled/${program})
    set_tests_properties(pooled/${program} PROPERTIES
      TIMEOUT 900 ENVIRONMENT POSTRIDER_TEST_POOLED=1)
    postrider_use_servers(pooled/${program} ${ARGN})
    if(part)
      postrider_label_needs(part_${part} ${program})
    endif()
  endif()
endfunction()

set(quick *lease*/defaults:*connection*/defaults:*settled*/defaults)
postrider_test_pooled(postgres_store_test "" ${quick} postgres)
if(TARGET postgres_store_test)
  postrider_repeat_in_part(stores pooled/postgres_store_test
                           postgres_store_test --gtest_filter=-${quick})
endif()
postrider_test_pooled(postgres_job_store_test stores *Conformance* postgres)
postrider_test_pooled(jobs_crowd_test stores */postgres postgres)
postrider_test_pooled(jobs_death_test stores */postgres postgres)
postrider_test_pooled(relay_kill_servers_test faults * postgres rabbitmq)
