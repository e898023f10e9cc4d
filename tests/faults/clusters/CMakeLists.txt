# Clusters of databases and brokers whose primary or leader is killed. Each test starts its own.
postrider_test_folder()

if(POSTRIDER_HAS_REDIS)
  postrider_python_test(killed_leader_test.OnRedis PART clusters)
endif()
if(POSTRIDER_HAS_RABBITMQ)
  postrider_python_test(killed_leader_test.OnRabbitmq PART clusters)
endif()

postrider_python_test(killed_primary_test.PostgresUnderPatroni PART clusters)
if(POSTRIDER_HAS_MARIADB)
  postrider_python_test(killed_primary_test.Galera PART clusters)
  postrider_python_test(killed_primary_test.SinglePrimary PART clusters)
  postrider_python_test(killed_primary_test.MultiPrimary PART clusters)
  postrider_python_test(several_primaries_test.Galera PART clusters)
  postrider_python_test(several_primaries_test.Group PART clusters)
endif()
