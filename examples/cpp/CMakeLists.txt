# Programs to read and to copy from. They use the public headers only, as an application does.

# Their time is spent in the library; optimising their own code would only make `make demo` wait.
add_compile_options(-O0 $<$<CONFIG:RelWithDebInfo>:-g0>)
add_link_options($<$<BOOL:${POSTRIDER_HAS_MOLD}>:-fuse-ld=mold>)

# postrider_example(<name> SOURCES <file>... [DEPENDS <target>...])
#
# A program of one folder below examples/, built as examples/<name> in the build folder. Includes
# start at examples/: "common/database.hpp".
function(postrider_example name)
  postrider_parse(postrider_example "" "SOURCES;DEPENDS")
  add_executable(example_${name} ${arg_SOURCES})
  postrider_compile_flags(example_${name})
  postrider_resolve_targets(targets ${arg_DEPENDS})
  target_link_libraries(example_${name} PRIVATE postrider_examples_database ${targets})
  set_target_properties(example_${name} PROPERTIES
    OUTPUT_NAME ${name}
    RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/examples")
endfunction()

add_library(postrider_examples_database STATIC
  common/database.hpp common/database.cpp
  common/shop_scene.hpp common/shop_scene.cpp)
postrider_compile_flags(postrider_examples_database)
target_include_directories(postrider_examples_database PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}")
target_link_libraries(postrider_examples_database
  PUBLIC postrider::engine postrider::store_sqlite
  PRIVATE postrider_dep_sqlite3)

# This adds HTTP, which is slow to compile, so the demo does without it.
add_library(postrider_examples_common STATIC
  common/http.hpp common/http.cpp
  common/http_publisher.hpp common/http_publisher.cpp)
postrider_compile_flags(postrider_examples_common)
target_link_libraries(postrider_examples_common
  PUBLIC postrider_examples_database
  PRIVATE postrider_dep_boost Threads::Threads)

postrider_example(dual_write SOURCES dual_write/dual_write.cpp)
postrider_example(outbox SOURCES outbox/outbox.cpp DEPENDS publisher_file)
postrider_example(flaky_broker SOURCES flaky_broker/flaky_broker.cpp DEPENDS publisher_memory)
postrider_example(three_jobs SOURCES jobs/three_jobs.cpp DEPENDS runner_process)

add_library(postrider_examples_shop STATIC
  shop/orders.hpp shop/orders.cpp
  shop/shop_api.hpp shop/shop_api.cpp)
postrider_compile_flags(postrider_examples_shop)
target_link_libraries(postrider_examples_shop
  PUBLIC postrider_examples_common
  PRIVATE postrider_dep_json)
postrider_example(shop SOURCES shop/main.cpp DEPENDS postrider_examples_shop)

add_library(postrider_examples_order_saga STATIC
  order_saga/participants.hpp
  order_saga/place_order.hpp
  order_saga/query.hpp
  order_saga/services.hpp order_saga/services.cpp)
postrider_compile_flags(postrider_examples_order_saga)
target_link_libraries(postrider_examples_order_saga PUBLIC postrider_examples_common postrider::saga)
postrider_example(order_saga SOURCES order_saga/main.cpp DEPENDS postrider_examples_order_saga)

if(TARGET postrider_store_postgres AND TARGET postrider_publisher_http AND POSTRIDER_HAS_RABBITMQ)
  postrider_example(order_service
    SOURCES
      order_service/databases.hpp order_service/databases.cpp
      order_service/main.cpp
      order_service/network.hpp order_service/network.cpp
    DEPENDS saga store_postgres consumer_amqp publisher_amqp publisher_http postrider_dep_libpq
            postrider_examples_common)
endif()

if(NOT TARGET postrider_application)
  return()
endif()

postrider_example(first_app SOURCES first_app/main.cpp DEPENDS app_sqlite postrider_dep_sqlite3)
postrider_example(delivery SOURCES delivery/main.cpp DEPENDS app)
postrider_example(demo SOURCES demo/demo.cpp demo/services.hpp DEPENDS app_sqlite)
postrider_example(coroutines SOURCES coroutines/main.cpp DEPENDS app_sqlite postrider_dep_boost)
if(TARGET postrider_store_postgres AND TARGET postrider_dep_pqxx)
  add_library(orders_domain SHARED orders/domain.hpp orders/domain.cpp)
  postrider_compile_flags(orders_domain)
  set_target_properties(orders_domain PROPERTIES CXX_VISIBILITY_PRESET hidden)
  target_link_libraries(orders_domain PRIVATE postrider::postgres postrider_dep_pqxx)
  target_link_options(orders_domain PRIVATE $<$<PLATFORM_ID:Linux>:LINKER:--exclude-libs,ALL>)
  # It uses what every version of libpqxx has, and version 7.10 deprecates that.
  target_compile_options(orders_domain PRIVATE -Wno-deprecated-declarations)

  postrider_example(orders SOURCES orders/main.cpp)
  # It shares no code with the other examples, and so does without SQLite.
  set_property(TARGET example_orders PROPERTY LINK_LIBRARIES
               orders_domain postrider::app_postgres postrider_dep_pqxx)
endif()
