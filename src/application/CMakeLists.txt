# `App`: C++ handlers on the runtime, their connections, and `run_jobs` for their tests.
postrider_library(application
  OPTIMIZE -Og
  SOURCES
    app.cpp
    app_stores.hpp app_stores.cpp
    handler_connections.hpp handler_connections.cpp
    handler_pool.hpp handler_pool.cpp
    lifetime.cpp
    middleware.hpp middleware.cpp
    native_connections.hpp native_connections.cpp
    run.hpp run.cpp
    run_stores.cpp
    shared_transactions.hpp shared_transactions.cpp
    state.hpp state.cpp
    subscribing.cpp
    subscriptions.hpp subscriptions.cpp
    testing.cpp
    watchdog.hpp watchdog.cpp
  PRIVATE_DEPENDS
    client runner_thread runtime saga schedule store_common
    postrider_dep_fmt postrider_dep_json postrider_dep_openssl)

set(stores sqlite postgres mariadb)
postrider_optional_adapters(application ${stores})
set(sources sqlite_connection.cpp postgres_connection.cpp mariadb_connection.cpp)
set(client_libraries sqlite3 libpq libmariadb)
foreach(store source client_library IN ZIP_LISTS stores sources client_libraries)
  if(TARGET postrider_store_${store})
    postrider_adapter(application_${store} store_${store}
      SOURCES ${source}
      PRIVATE_DEPENDS application client registry postrider_dep_${client_library})
  endif()
endforeach()

postrider_embed_sql(tables FILES handler_pool.sql testing.sql)
