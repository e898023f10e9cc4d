# Postrider inside a C++ service.
postrider_test_folder()

add_library(app_domain_library SHARED domain_library.hpp domain_library.cpp)
postrider_compile_flags(app_domain_library)
target_include_directories(app_domain_library PRIVATE "${PROJECT_SOURCE_DIR}/tests")
target_compile_options(app_domain_library PRIVATE -O0 -g0 -fvisibility=hidden)
target_link_libraries(app_domain_library PRIVATE postrider::sqlite)
target_link_options(app_domain_library PRIVATE LINKER:--exclude-libs,ALL)

postrider_test(app_test
  ONE_PROCESS ON
  SOURCES app_test.cpp habits_test.cpp service_test.cpp shared_commit_test.cpp
  DEPENDS app base test_servers)
target_link_libraries(app_test PRIVATE app_domain_library postrider_dep_fmt postrider_dep_sqlite3)
if(TARGET postrider_test_postgres_database AND TARGET postrider_dep_pqxx)
  target_sources(app_test PRIVATE app_guide_test.cpp)
  target_link_libraries(app_test PRIVATE postrider::test_postgres_database postrider_dep_pqxx postrider_dep_libpq)
  target_compile_definitions(app_test PRIVATE APP_TEST_POSTGRES)
  target_compile_options(app_test PRIVATE -Wno-deprecated-declarations)
  postrider_use_servers(app_test postgres)
endif()
if(TARGET postrider_test_mariadb_database)
  target_link_libraries(app_test PRIVATE postrider::test_mariadb_database postrider_dep_libmariadb)
  target_compile_definitions(app_test PRIVATE APP_TEST_MARIADB)
  postrider_test_on_mysql(app_test "*/mariadb")
  set_property(TEST app_test APPEND PROPERTY ENVIRONMENT "GTEST_FILTER=-*/mariadb")
  add_test(NAME mariadb/app_test COMMAND app_test --gtest_filter=*/mariadb)
  postrider_part(mariadb mariadb/app_test)
  postrider_use_servers(mariadb/app_test mariadb)
endif()

if(TARGET postrider_store_postgres AND TARGET postrider_store_mariadb)
  postrider_test(database_errors_test
    SOURCES database_errors_test.cpp
    DEPENDS application runner_thread runtime store_mariadb store_postgres postrider_dep_toml)
  target_compile_definitions(database_errors_test
    PRIVATE DATABASE_ERRORS_FILE="${PROJECT_SOURCE_DIR}/clients/database_errors.toml")
endif()

# What needs a process of its own: crashes, hung handlers, forks and the exit.
add_executable(app-service service_main.cpp)
postrider_test_flags(app-service)
target_link_libraries(app-service PRIVATE postrider::app postrider_application postrider_runner_thread
                                          postrider_runtime GTest::gmock)
postrider_label_needs(app app-service)
postrider_database_test(protections_test.OnSqlite)
if(POSTRIDER_HAS_POSTGRES)
  postrider_database_test(protections_test.OnPostgres)
endif()
if(POSTRIDER_HAS_MARIADB)
  postrider_database_test(protections_test.OnMysql)
  postrider_database_test(protections_test.OnMariadb PART mariadb)
endif()

if(TARGET example_coroutines)
  add_test(NAME app_runs_coroutines COMMAND example_coroutines)
  set_tests_properties(app_runs_coroutines PROPERTIES
                       TIMEOUT 120 PASS_REGULAR_EXPRESSION "retry_scheduled.*Sent 100 reminders")
  postrider_label_needs(app example_coroutines)
endif()

if(TARGET example_first_app)
  postrider_database_test(first_app_test.OnSqlite)
  postrider_label_needs(app example_first_app)
endif()

if(TARGET example_orders)
  postrider_database_test(orders_test.OnPostgres.test_it_runs_until_sigterm)
  postrider_database_test(orders_test.OnPostgres.test_its_handlers_connect_to_the_host_of_the_store)
  postrider_database_test(orders_test.OnPostgres.test_it_shares_its_routes_with_the_program)
  postrider_database_test(orders_test.OnPostgres.test_each_effect_happens_once_under_kills PART faults)
  postrider_label_needs(app example_orders)
endif()

# These link our archives with the Drogon of scripts/fetch-debian-13, and run on that Debian's loader.
if(TARGET postrider_store_postgres AND TARGET postrider_store_mariadb)
  set(debian_13 "${PROJECT_SOURCE_DIR}/build/sysroot-trixie/usr")
  set(drogon_libraries drogon trantor jsoncpp)
  list(TRANSFORM drogon_libraries REPLACE ".+" "${debian_13}/lib/${CMAKE_LIBRARY_ARCHITECTURE}/lib\\0.so")
  add_executable(drogon-shop ../../../examples/cpp/drogon/main.cpp)
  add_executable(drogon-checks drogon_main.cpp)
  foreach(target IN ITEMS drogon-shop drogon-checks)
    postrider_compile_flags(${target})
    # The C library's headers must remain this system's.
    target_compile_options(${target} PRIVATE
      -O0 -g0 "-idirafter${debian_13}/include" "-idirafter${debian_13}/include/jsoncpp")
    target_link_libraries(${target} PRIVATE postrider::app_postgres ${drogon_libraries})
    target_link_options(${target} PRIVATE LINKER:--allow-shlib-undefined)
    set_target_properties(${target} PROPERTIES SKIP_BUILD_RPATH ON)
  endforeach()
  postrider_part_needs(drogon drogon-shop drogon-checks)
  foreach(class IN ITEMS OnPostgresExample OnPostgres OnPostgresInGerman OnSqlite OnMariadb)
    postrider_database_test(drogon_test.${class} PART drogon)
  endforeach()
endif()
