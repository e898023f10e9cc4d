# The C++ actor of ../contract_test.py.
postrider_test_folder()

foreach(needed IN ITEMS postrider_dep_pqxx postrider_store_postgres postrider_store_mariadb)
  if(NOT TARGET ${needed})
    return()
  endif()
endforeach()

add_executable(cpp-actor actor.cpp connections.cpp guarantees_app.cpp requests.cpp)
postrider_test_flags(cpp-actor)
target_link_libraries(cpp-actor PRIVATE
  postrider::app
  postrider_dep_json postrider_dep_pqxx postrider_dep_libpq postrider_dep_libmariadb
  postrider_dep_sqlite3 GTest::gmock)

# ../cpp_libraries_test.py compiles these itself.
add_custom_target(cpp-library-programs
  SOURCES libraries/with_pqxx.cpp libraries/with_qt.cpp libraries/with_soci.cpp)
