# The clients of clients/, with real drivers. scripts/fetch-clients installs those.
if(NOT TARGET postrider OR NOT TARGET postrider_store_sqlite OR POSTRIDER_SANITIZE)
  return()
endif()

set(fetch "${PROJECT_SOURCE_DIR}/scripts/fetch-clients")
set(work "${CMAKE_CURRENT_BINARY_DIR}/work")
set_property(GLOBAL APPEND PROPERTY POSTRIDER_FIXTURE_FOLDERS "${work}")
postrider_label_needs(clients postrider mariadb-supervisor postgres-supervisor)

# client_test(<name> <fixtures> <variables> <argument of Python>...)
function(client_test name fixtures variables)
  add_test(NAME clients.${name} WORKING_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}"
           COMMAND /bin/sh -c [[exec "$("$0" --where)/venv/bin/python" -B "$@"]] "${fetch}" ${ARGN})
  list(APPEND variables "POSTRIDER_TEST_BUILD_DIR=${PROJECT_BINARY_DIR}"
       "POSTRIDER=${PROJECT_BINARY_DIR}/bin/postrider" "PYTHONPATH=${PROJECT_SOURCE_DIR}/clients/python"
       PYTHONDONTWRITEBYTECODE=1)
  if(POSTRIDER_FULL_TESTS)
    list(APPEND variables POSTRIDER_FULL_TESTS=1)
  endif()
  set_tests_properties(clients.${name} PROPERTIES
    LABELS clients TIMEOUT 600 FIXTURES_REQUIRED "${fixtures}" ENVIRONMENT "${variables}")
endfunction()

foreach(language go typescript)
  add_test(NAME clients.${language}.compile COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/prepare" ${language} "${work}")
  set_tests_properties(clients.${language}.compile PROPERTIES
    FIXTURES_SETUP ${language}_client LABELS clients TIMEOUT 600)
endforeach()
add_test(NAME clients.remove COMMAND "${CMAKE_COMMAND}" -E rm -rf "${work}")
set_tests_properties(clients.remove PROPERTIES
  FIXTURES_CLEANUP "go_client;typescript_client" LABELS clients TIMEOUT 60)

set(stores sqlite)
if(TARGET postrider_store_postgres)
  list(APPEND stores postgres)
endif()
if(TARGET postrider_store_mariadb)
  list(APPEND stores mysql mariadb)
endif()
set(python_handler /usr/bin/python3 "${CMAKE_CURRENT_SOURCE_DIR}/python/conformance_handler.py")
set(typescript_handler node "${work}/conformance_handler.mjs")
set(go_handler "${work}/actor" conformance)

foreach(language python typescript go)
  foreach(store IN LISTS stores)
    client_test(${language}.${store} "${language}_client;${store}"
                "CLIENT_LANGUAGE=${language};CLIENT_STORE=${store}" -m unittest -v contract_test
                transactions_test)
    client_test(${language}.jobs.${store} "${language}_client;${store}"
                "CLIENT_LANGUAGE=${language};CLIENT_STORE=${store}" -m unittest -v jobs_test)
  endforeach()
  client_test(${language}.protocol ${language}_client ""
              "${PROJECT_SOURCE_DIR}/tests/protocol/conformance.py" ${${language}_handler})
endforeach()
client_test(python.api "" "" -m unittest -v python_api_test)
foreach(store IN LISTS stores)
  foreach(part run_jobs django)
    client_test(python.${part}.${store} ${store} "CLIENT_LANGUAGE=python;CLIENT_STORE=${store}"
                -m unittest -v python_${part}_test)
  endforeach()
endforeach()
foreach(store IN LISTS stores)
  client_test(go.api.${store} "go_client;${store}" "CLIENT_LANGUAGE=go;CLIENT_STORE=${store}"
              -m unittest -v go_test.Api)
endforeach()
foreach(store IN LISTS stores)
  set(variables "CLIENT_LANGUAGE=typescript;CLIENT_STORE=${store}")
  client_test(typescript.api.${store} "typescript_client;${store}" "${variables}"
              -m unittest -v typescript_test.Client)
  client_test(typescript.orms.${store} "typescript_client;${store}" "${variables}"
              -m unittest -v typescript_test.Orms)
endforeach()
client_test(go.how_to go_client "CLIENT_LANGUAGE=go;CLIENT_STORE=sqlite" -m unittest -v go_test.HowTo)
client_test(go.observability "" "CLIENT_LANGUAGE=go;CLIENT_STORE=sqlite"
            -m unittest -v go_test.Observability)
set(frameworks -m unittest discover -v --start-directory "${PROJECT_SOURCE_DIR}/tests/frameworks")
foreach(store IN LISTS stores)
  client_test(frameworks.${store} ${store} "CLIENT_STORE=${store}" ${frameworks} --pattern "[ad]*_test.py")
endforeach()
client_test(shipped_schema "${stores}" "" ${frameworks} --pattern schema_test.py)
client_test(bundles typescript_client "" -m unittest -v bundles_test.Tools)
client_test(first_program "" "" -m unittest -v first_program_test.FirstProgram)
client_test(fifty_kills "" "" -m unittest -v first_program_test.FiftyKills)
foreach(language python typescript go)
  client_test(${language}.faults ${language}_client "CLIENT_LANGUAGE=${language}"
              -m unittest -v faults_test.Sqlite)
  client_test(${language}.laptop ${language}_client "CLIENT_LANGUAGE=${language}"
              -m unittest -v laptop_test)
endforeach()
foreach(store IN LISTS stores)
  if(NOT store STREQUAL sqlite)
    client_test(faults.${store} ${store} "CLIENT_LANGUAGE=python;CLIENT_STORE=${store}"
                -m unittest -v faults_test.Server)
  endif()
endforeach()
client_test(examples "go_client;typescript_client" "" -m unittest -v examples_test.Examples)

if(TARGET postrider-launcher AND POSTRIDER_INSTALL AND TARGET postrider_publisher_redis)
  client_test(packages dist "" -m unittest -v examples_test.Packages)
  set_tests_properties(clients.packages PROPERTIES LABELS package)
endif()
