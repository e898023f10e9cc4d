# `App`: C++ handlers on the runtime, their connections, and `run_jobs` for their tests.
set(stores sqlite postgres mariadb)
set(client_libraries sqlite3 libpq libmariadb)
set(drivers "")
set(definitions "")
foreach(store client_library IN ZIP_LISTS stores client_libraries)
  if(TARGET postrider_store_${store})
    string(TOUPPER ${store} upper)
    list(APPEND drivers store_${store} postrider_dep_${client_library})
    list(APPEND definitions POSTRIDER_APP_${upper})
  endif()
endforeach()

postrider_library(application
  OPTIMIZE -Og
  SOURCES
    app.cpp
    handler_connections.hpp handler_connections.cpp
    native_connections.hpp native_connections.cpp
    run.cpp
    state.hpp state.cpp
    subscribing.cpp
    subscriptions.hpp subscriptions.cpp
    testing.cpp
  PRIVATE_DEPENDS
    client runner_thread runtime saga store_common ${drivers} postrider_dep_fmt postrider_dep_json)
target_compile_definitions(postrider_application PRIVATE ${definitions})

postrider_embed_sql(tables FILES testing.sql)
