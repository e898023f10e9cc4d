# The tests of tests/simulator. Long sweeps go through its program, which is optimised throughout.
postrider_test_folder()

postrider_test(simulator_test
  SOURCES choices_test.cpp sweep_test.cpp
  DEPENDS simulation)

postrider_test(simulation_test
  PART simulation FOR FromSeed/*
  SOURCES simulation_test.cpp
  DEPENDS simulation test_program postrider_dep_json
  PROPERTIES TIMEOUT 900) # 2,000 seeds take five minutes beside three other tests.
add_dependencies(simulation_test postrider-simulate)

postrider_test(mutants_test
  PART simulation
  SOURCES mutants_test.cpp
  DEPENDS simulation test_program)
add_dependencies(mutants_test postrider-simulate)

if(TARGET postrider_store_postgres AND TARGET postrider_store_mariadb AND TARGET postrider_store_sqlite)
  postrider_test(sql_honesty_test
    SOURCES sql_honesty_test.cpp sql_script.hpp sql_script.cpp
    DEPENDS simulation test_mariadb_database test_postgres_database postrider_dep_sqlite3
    PROPERTIES ${POSTRIDER_MARIADB_TEST_PROPERTIES})
endif()
