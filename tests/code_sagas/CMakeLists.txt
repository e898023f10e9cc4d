# Sagas as code: one suite for every client and database. The actors of TypeScript and Go are
# compiled by the fixtures of tests/clients.
if(NOT TARGET postrider OR NOT TARGET postrider_store_sqlite OR POSTRIDER_SANITIZE)
  return()
endif()

# code_saga_test(<name> <language> <store> <driver> <argument of unittest>...)
function(code_saga_test name language store driver)
  add_test(NAME code_sagas.${name} WORKING_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}"
           COMMAND /bin/sh -c [[exec "$("$0" --where)/venv/bin/python" -B -m unittest -v "$@"]]
                   "${PROJECT_SOURCE_DIR}/scripts/fetch-clients" ${ARGN})
  set(variables
      CLIENT_LANGUAGE=${language} CLIENT_STORE=${store} CLIENT_DRIVER=${driver}
      "POSTRIDER_TEST_BUILD_DIR=${PROJECT_BINARY_DIR}" "POSTRIDER=${PROJECT_BINARY_DIR}/bin/postrider"
      "PYTHONPATH=${PROJECT_SOURCE_DIR}/clients/python" PYTHONDONTWRITEBYTECODE=1)
  set_tests_properties(code_sagas.${name} PROPERTIES
    LABELS clients TIMEOUT 1200 FIXTURES_REQUIRED "${language}_client;${store}"
    ENVIRONMENT "${variables}")
endfunction()

set(stores sqlite)
if(TARGET postrider_store_postgres)
  list(APPEND stores postgres)
endif()
if(TARGET postrider_store_mariadb)
  list(APPEND stores mysql mariadb)
endif()

set(languages python typescript go)
foreach(language IN LISTS languages)
  foreach(store IN LISTS stores)
    code_saga_test(${language}.${store} ${language} ${store} "" steps_test faults_test.LostAnswers)
    code_saga_test(${language}.${store}.faults ${language} ${store} "" faults_test.Crashes
                   faults_test.Frozen faults_test.Outages faults_test.Large)
    code_saga_test(${language}.${store}.operators ${language} ${store} "" operators_test)
  endforeach()
endforeach()

foreach(store IN LISTS stores)
  code_saga_test(helpers.${store} python ${store} "" python_test)
  code_saga_test(views.${store} python ${store} "" views_test)
endforeach()
code_saga_test(shop.sqlite python sqlite "" shop_kills_test.Few)
if(postgres IN_LIST stores)
  code_saga_test(shop.postgres.thousand python postgres "" shop_kills_test.Thousand)
endif()

# The other drivers of Python.
foreach(pair IN ITEMS postgres:psycopg_async postgres:asyncpg postgres:sqlalchemy postgres:django
                      mysql:sqlalchemy mariadb:django sqlite:django sqlite:sqlalchemy_async)
  string(REPLACE ":" ";" pair ${pair})
  list(POP_FRONT pair store driver)
  if(store IN_LIST stores)
    code_saga_test(python.${store}.${driver} python ${store} ${driver} steps_test
                   faults_test.LostAnswers)
  endif()
endforeach()

# The adapters of TypeScript. tests/clients runs a saga on each of the others.
foreach(store IN ITEMS postgres mysql)
  if(store IN_LIST stores)
    code_saga_test(typescript.${store}.drizzle typescript ${store} drizzle steps_test faults_test.LostAnswers)
  endif()
endforeach()

# The other drivers of Go.
foreach(pair IN ITEMS postgres:sql mariadb:gorm)
  string(REPLACE ":" ";" pair ${pair})
  list(POP_FRONT pair store driver)
  if(store IN_LIST stores)
    code_saga_test(go.${store}.${driver} go ${store} ${driver} steps_test faults_test.LostAnswers)
  endif()
endforeach()
