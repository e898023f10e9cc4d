# Sources, marks and groups of relays on PostgreSQL.
postrider_test_folder()

if(NOT TARGET postrider OR NOT TARGET postrider_store_postgres OR NOT TARGET postrider_store_sqlite)
  return()
endif()

postrider_test(wal_parts_test
  SOURCES rechecks_test.cpp wal_parts_test.cpp
  DEPENDS store_postgres)

# On a server of its own, with wal_level = logical.
postrider_test(scale_test
  PART soak FOR *.F98_* *.Kill_9_at_50_points* ManyRelays.Eight_*
  SOURCES
    cursor_mark_test.cpp
    delete_mark_test.cpp
    deployment.hpp deployment.cpp
    insert_mode_test.cpp
    many_relays_test.cpp
    wakeup_test.cpp
    wal_test.cpp
  DEPENDS store_sqlite test_drain_run test_postgres_database postrider_dep_json
  ONE_PROCESS ON)
add_dependencies(scale_test postrider)
