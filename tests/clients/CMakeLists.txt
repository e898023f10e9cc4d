# The clients of clients/, with real drivers. scripts/fetch-clients installs those.
postrider_test_folder()

if(NOT TARGET postrider OR NOT TARGET postrider_store_sqlite OR POSTRIDER_SANITIZE)
  return()
endif()

set(work "${CMAKE_CURRENT_BINARY_DIR}/work")
set_property(GLOBAL APPEND PROPERTY POSTRIDER_FIXTURE_FOLDERS "${work}")

# client_test(<name> <fixtures> <variables> [PART <part> | AGAIN_IN <part>] <argument of Python>...)
function(client_test name fixtures variables)
  cmake_parse_arguments(PARSE_ARGV 3 arg "" "PART;AGAIN_IN" "")
  set(command "${CMAKE_CURRENT_SOURCE_DIR}/with-drivers" ${arg_UNPARSED_ARGUMENTS})
  add_test(NAME clients.${name} WORKING_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}" COMMAND ${command})
  postrider_part("${arg_PART}" clients.${name})
  if(arg_AGAIN_IN)
    postrider_repeat_in_part(${arg_AGAIN_IN} clients.${name} ${command})
  endif()
  list(APPEND variables "POSTRIDER_TEST_BUILD_DIR=${PROJECT_BINARY_DIR}"
       "POSTRIDER=${PROJECT_BINARY_DIR}/bin/postrider" "PYTHONPATH=${PROJECT_SOURCE_DIR}/clients/python"
       PYTHONDONTWRITEBYTECODE=1)
  set_tests_properties(clients.${name} PROPERTIES
    TIMEOUT 600 SKIP_RETURN_CODE 77 FIXTURES_REQUIRED "${fixtures}"
    ENVIRONMENT "${variables}")
endfunction()

foreach(language go typescript java)
  add_test(NAME clients.${language}.compile COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/prepare" ${language} "${work}")
  set_tests_properties(clients.${language}.compile PROPERTIES
    FIXTURES_SETUP ${language}_client TIMEOUT 600)
endforeach()
add_test(NAME clients.remove COMMAND "${CMAKE_COMMAND}" -E rm -rf "${work}")
set_tests_properties(clients.remove PROPERTIES
  FIXTURES_CLEANUP "go_client;typescript_client;java_client" TIMEOUT 60)

set(stores sqlite)
if(TARGET postrider_store_postgres)
  list(APPEND stores postgres)
endif()
if(TARGET postrider_store_mariadb)
  list(APPEND stores mysql mariadb)
endif()
set(python_handler "${POSTRIDER_PYTHON}" "${CMAKE_CURRENT_SOURCE_DIR}/python/conformance_handler.py")
set(typescript_handler node "${work}/conformance_handler.mjs")
set(go_handler "${work}/actor" conformance)

# client_tests(<name> <language> ON <store>[:<part>]... RUN <argument of unittest>...)
#
# One test on each store, as clients.<name>.<store>.
function(client_tests name language)
  cmake_parse_arguments(PARSE_ARGV 2 arg "" "" "ON;RUN")
  foreach(cell IN LISTS arg_ON)
    postrider_split_part(${cell} store part)
    if(store IN_LIST stores)
      client_test(${name}.${store} "${language}_client;${store}"
                  "CLIENT_LANGUAGE=${language};CLIENT_STORE=${store}" PART "${part}"
                  -m unittest ${arg_RUN} -v)
    endif()
  endforeach()
endfunction()

set(on_both postgres mysql sqlite:clients mariadb:mariadb)
set(on_postgres postgres mysql:clients sqlite:clients mariadb:mariadb)
# Some tests of these suites run only on SQLite.
set(on_postgres_and_sqlite postgres sqlite mysql:clients mariadb:mariadb)
foreach(language python typescript go)
  client_tests(${language} ${language} ON ${on_both} RUN contract_test transactions_test starts_test)
  client_tests(${language}.subscribers ${language} ON ${on_postgres} RUN subscribers_test)
  # On MySQL, `make test-all` uses only the first driver.
  client_tests(${language}.all_drivers ${language} ON mysql:clients
               RUN contract_test transactions_test starts_test jobs_test)
  if(postgres IN_LIST stores AND TARGET postrider_consumer_redis)
    # `make test-all` uses only the first driver, and no PgBouncer.
    client_test(${language}.receiving "${language}_client;postgres"
                "CLIENT_LANGUAGE=${language};CLIENT_STORE=postgres" AGAIN_IN stores -m unittest -v receiving_test)
  endif()
  client_test(${language}.protocol ${language}_client ""
              "${PROJECT_SOURCE_DIR}/tests/clients/protocol/conformance.py" ${${language}_handler})
endforeach()
foreach(language python typescript go java)
  client_tests(${language}.trips ${language} ON mysql postgres:clients RUN trips_test)
  client_tests(${language}.stores ${language} ON postgres mysql:clients RUN stores_test.Apart)
  client_tests(${language}.blocked_store ${language} ON postgres:clients RUN stores_test.Blocked)
endforeach()
foreach(language python typescript go)
  client_tests(${language}.stores ${language} ON sqlite:clients RUN stores_test.Apart)
endforeach()
if(postgres IN_LIST stores)
  foreach(cell 3 200:soak)
    postrider_split_part(${cell} schemas part)
    client_test(ledger_of_${schemas}_schemas postgres
                "CLIENT_LANGUAGE=python;CLIENT_STORE=postgres;LEDGER_SCHEMAS=${schemas}" PART "${part}"
                -m unittest -v stores_test.Ledger)
  endforeach()
  set_tests_properties(clients.ledger_of_200_schemas PROPERTIES TIMEOUT 1200 RUN_SERIAL ON)
endif()
client_tests(python.jobs python ON ${on_both} RUN jobs_test)
client_tests(typescript.jobs typescript ON ${on_postgres} RUN jobs_test)
client_tests(go.jobs go ON mysql postgres:clients sqlite:clients mariadb:mariadb RUN jobs_test)
if(postgres IN_LIST stores)
  client_test(python.other_drivers.postgres postgres "CLIENT_LANGUAGE=python;CLIENT_STORE=postgres" PART clients
              -m unittest -v -k psycopg2 -k asyncpg contract_test transactions_test starts_test jobs_test)
endif()
if(TARGET cpp-actor)
  set(cpp_suites contract_test transactions_test jobs_test cpp_test)
  client_tests(cpp cpp ON postgres mysql:library sqlite:library mariadb:mariadb RUN ${cpp_suites})
  if(TARGET postrider_consumer_redis)
    client_tests(cpp.receiving cpp ON postgres
                 RUN receiving_test.With_pqxx receiving_test.With_native receiving_test.Sharing_native)
    client_tests(cpp.receiving.faults cpp ON postgres:stores RUN receiving_test)
  endif()
  client_tests(cpp.subscribers cpp ON postgres mysql:library sqlite:library RUN subscribers_test)
  client_tests(cpp.writing cpp ON mysql RUN cpp_test contract_test)
  client_tests(cpp.handles cpp ON postgres:library mysql:library sqlite:library RUN cpp_libraries_test.Handles)
  client_tests(cpp.versions cpp ON postgres:library RUN cpp_libraries_test.Versions)
endif()
client_tests(java java ON postgres mysql mariadb:spring RUN contract_test transactions_test jobs_test)
client_tests(java.all_drivers java ON postgres:spring mysql:spring RUN contract_test transactions_test jobs_test)
client_tests(java.starter java ON postgres mysql mariadb:spring RUN java_test.Starter)
client_tests(java.migrations java ON postgres:spring mysql:spring mariadb:spring RUN java_test.Migrations)
client_tests(java.outside java ON postgres:spring RUN java_test.Outside)
if(TARGET postrider_publisher_kafka AND TARGET rabbitmq-supervisor)
  client_tests(java.listeners java ON postgres:spring RUN java_test.Listeners)
  client_tests(java.example java ON postgres:spring RUN java_example_test)
  if(postgres IN_LIST stores)
    set_tests_properties(clients.java.listeners.postgres clients.java.example.postgres PROPERTIES TIMEOUT 1200)
  endif()
endif()
set(php_suites contract_test transactions_test jobs_test)
client_tests(php php ON sqlite postgres RUN ${php_suites})
client_tests(php.all_drivers php ON sqlite:php postgres:php mysql:php mariadb:php RUN ${php_suites})
client_tests(php.api php ON sqlite postgres:php mysql:php mariadb:php RUN php_api_test)
foreach(cell python:mariadb typescript:mariadb go:mariadb cpp:mariadb java:spring php:php)
  postrider_split_part(${cell} language part)
  if(mariadb IN_LIST stores AND (NOT language STREQUAL cpp OR TARGET cpp-actor))
    client_tests(${language}.snapshots ${language} ON mariadb:${part} RUN snapshots_test)
    set_tests_properties(clients.${language}.snapshots.mariadb PROPERTIES RUN_SERIAL ON) # It changes a global setting.
  endif()
endforeach()
client_test(error_codes_are_current "" "" "${PROJECT_SOURCE_DIR}/scripts/generate-error-codes" --check)
client_test(python.api "" "" -m unittest -v python_api_test python_values_test python_connections_test)
client_test(python.more_values "" "VALUE_SEEDS=20000" PART clients -m unittest python_values_test.Property)
client_tests(group_commit python ON postgres RUN group_commit_test.Postgres)
client_tests(group_commit python ON mysql mariadb:mariadb RUN group_commit_test.Mysql)
client_tests(python.hooks python ON ${on_postgres} RUN python_hooks_test)
client_tests(python.run_jobs python ON sqlite postgres mysql mariadb:mariadb RUN python_run_jobs_test)
client_tests(python.django python ON ${on_postgres} RUN python_django_test)
client_tests(go.api go ON ${on_postgres} RUN go_test.Api)
client_tests(typescript.api typescript ON ${on_postgres_and_sqlite} RUN typescript_test.Client)
client_tests(typescript.orms typescript ON ${on_postgres} RUN typescript_test.Orms)
foreach(store IN LISTS stores)
  set_property(TEST clients.typescript.orms.${store} PROPERTY SKIP_REGULAR_EXPRESSION "needs micromamba")
endforeach()
client_tests(typescript.frameworks typescript ON postgres:clients RUN typescript_test.Frameworks)
client_test(go.how_to go_client "CLIENT_LANGUAGE=go;CLIENT_STORE=sqlite" -m unittest -v go_test.HowTo)
client_test(go.observability "" "CLIENT_LANGUAGE=go;CLIENT_STORE=sqlite" PART clients
            -m unittest -v go_test.Observability)
set(frameworks discover --start-directory "${PROJECT_SOURCE_DIR}/tests/clients/frameworks")
client_tests(frameworks python ON ${on_postgres} RUN ${frameworks} --pattern "[ad]*_test.py")
# The migrations, one worker, and the tests that run only on SQLite.
client_tests(frameworks.basics python ON sqlite RUN ${frameworks} --pattern "[ad]*_test.py"
             -k alembic_test -k without_the_program -k of_every_queue -k test_migrate_
             -k a_request_chooses -k mistakes_are_explained)
client_test(shipped_schema "${stores}" "" -m unittest ${frameworks} -v --pattern schema_test.py)
client_test(bundles typescript_client "" -m unittest -v bundles_test.Tools)
client_test(first_program "" "" -m unittest -v first_program_test.FirstProgram)
client_test(fifty_kills "" "" PART soak -m unittest -v first_program_test.FiftyKills)
foreach(cell python typescript:clients go:clients)
  postrider_split_part(${cell} language part)
  client_test(${language}.faults ${language}_client "CLIENT_LANGUAGE=${language}" PART "${part}"
              -m unittest -v faults_test.Sqlite)
  client_test(${language}.laptop ${language}_client "CLIENT_LANGUAGE=${language}" PART "${part}"
              -m unittest -v laptop_test)
endforeach()
client_tests(faults python ON postgres:clients mysql:clients mariadb:mariadb RUN faults_test.Server)
client_test(examples "go_client;typescript_client" "" -m unittest -v examples_test.Examples)

# The programs of the last release, with today's clients. `make test-all` has the tables of values that need no compiler.
set(last_release b3de753b)
function(released_programs test part)
  string(TOLOWER ${test} name)
  string(REGEX MATCH "^[a-z]+" language ${name})
  client_test(programs_of.${last_release}.${name} ${language}_client "RELEASE=${last_release}" PART "${part}"
              "${PROJECT_SOURCE_DIR}/tests/released/programs_test.py" -v ${test})
endfunction()
foreach(class Python Typescript Go)
  released_programs(${class}.test_examples last-release)
endforeach()
released_programs(Python.test_values "")
released_programs(Typescript.test_values "")
released_programs(Go.test_values last-release)
released_programs(Java spring)

if(TARGET postrider-launcher AND POSTRIDER_INSTALL AND TARGET postrider_publisher_redis)
  client_test(packages dist "" -m unittest -v examples_test.Packages)
endif()
