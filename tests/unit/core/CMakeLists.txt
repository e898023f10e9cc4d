# The cores, driven by scripts.
postrider_test_folder()

postrider_test(core_unit_test
  SOURCES script.hpp byte_budget_test.cpp circuit_test.cpp crash_watch_test.cpp
    culprit_search_test.cpp message_blame_test.cpp starvation_watch_test.cpp
    lease_guard_test.cpp purge_plan_test.cpp reading_test.cpp route_lag_test.cpp
    relay_core_test.cpp relay_core_crashes_test.cpp relay_core_drain_test.cpp
    relay_core_races_test.cpp relay_core_slow_store_test.cpp
    relay_core_sharing_test.cpp route_queue_test.cpp verdict_test.cpp
  DEPENDS core)
postrider_test(core_jobs_test
  PART simulation FOR *_from_further_seeds
  SOURCES worker_script.hpp job_hooks_test.cpp job_keeper_test.cpp job_verdict_test.cpp take_plan_test.cpp worker_core_test.cpp
    fetch_pace_test.cpp subscriber_shares_test.cpp ticket_desk_test.cpp worker_core_overlap_test.cpp worker_core_random_test.cpp
    worker_core_tickets_test.cpp worker_core_handler_test.cpp database_watch_test.cpp
    worker_core_faults_test.cpp worker_core_starts_test.cpp worker_core_strays_test.cpp
    worker_parts_test.cpp
  DEPENDS core postrider_dep_json)

postrider_test(core_schedules_test
  SOURCES housekeeping_plan_test.cpp route_rules_test.cpp schedule_plan_test.cpp
  DEPENDS core)

postrider_test(relay_core_jobs_test
  SOURCES script.hpp relay_core_jobs_test.cpp
  DEPENDS core)

postrider_test(core_failure_rule_test
  SOURCES batch_isolator_test.cpp ordered_sender_test.cpp
  DEPENDS core)

postrider_test(relay_parts_test
  SOURCES script.hpp relay_parts/parts.hpp relay_parts/intake_test.cpp relay_parts/knowledge_test.cpp
    relay_parts/memory_test.cpp relay_parts/sending_test.cpp
  DEPENDS core)
