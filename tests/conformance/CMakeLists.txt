# The suites that define a backend. A backend's own test only constructs it: see tests/stores.
postrider_test_folder()

postrider_suite(store_conformance
  SOURCES
    common_builders.hpp
    skip_list.hpp
    store_builders.hpp store_builders.cpp
    store_add.cpp
    store_claim.cpp
    store_deliveries.cpp
    store_diagnosis.cpp
    store_errors.cpp
    store_held.cpp
    store_jobs.cpp
    store_leases.cpp
    store_listing.cpp
    store_migrate.cpp
    store_open_heads.cpp
    store_operations.cpp
    store_retention.cpp
    store_settle.cpp
    store_targets.cpp
  DEPENDS base store_sql values)

postrider_suite(route_conformance
  SOURCES
    route_conformance.hpp route_conformance.cpp
    route_leases.cpp
    route_owed.cpp
    route_registry.cpp
    store_builders.cpp
  DEPENDS base values core engine)

postrider_suite(job_store_conformance
  SOURCES
    common_builders.hpp
    job_store_builders.hpp job_store_builders.cpp
    job_store_accidents.cpp
    job_store_attempts.cpp
    job_store_expiry.cpp
    job_store_passing.cpp
    job_store_queues.cpp
    job_store_record.cpp
    job_store_serial.cpp
    job_store_take.cpp
    job_store_turns.cpp
    job_store_workers.cpp
    skip_list.hpp
  DEPENDS base values)

postrider_suite(job_lock_conformance
  SOURCES job_locks.hpp job_locks.cpp store_builders.cpp
  DEPENDS base values)

postrider_suite(job_operations_conformance
  SOURCES job_hooks.cpp job_operations.hpp job_operations.cpp
  DEPENDS base store_sql values)

postrider_suite(schedule_store_conformance
  SOURCES
    common_builders.hpp
    schedule_store_builders.hpp schedule_store_builders.cpp
    schedule_store_fire.cpp
    schedule_store_people.cpp
    schedule_store_register.cpp
  DEPENDS base store_sql values)

postrider_suite(publisher_conformance
  SOURCES
    common_builders.hpp
    publisher_builders.hpp publisher_builders.cpp
    skip_list.hpp
    publisher_close.cpp
    publisher_concurrency.cpp
    publisher_confirm.cpp
    publisher_failure.cpp
    publisher_limits.cpp
    publisher_order.cpp
    publisher_publish.cpp
  DEPENDS base values)

# In our own tree a backend may skip only what this list names.
foreach(suite IN ITEMS postrider_store_conformance postrider_job_store_conformance
                       postrider_publisher_conformance)
  target_compile_definitions(
    ${suite} PRIVATE
    "POSTRIDER_CONFORMANCE_SKIPS=\"${PROJECT_SOURCE_DIR}/tests/golden/conformance_skips.txt\"")
endforeach()
