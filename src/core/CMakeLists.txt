# Decisions only. No thread, clock, I/O or log: whoever drives the core has those.
postrider_library(core
  SOURCES
    adaptive_concurrency.hpp
    arrival.hpp arrival.cpp
    backoff.hpp backoff.cpp
    batch_isolator.hpp batch_isolator.cpp
    byte_budget.hpp byte_budget.cpp
    circuit.hpp circuit.cpp
    crash_watch.hpp crash_watch.cpp
    culprit_search.hpp
    due_plan.hpp
    inbox_verdict.hpp inbox_verdict.cpp
    database_watch.hpp database_watch.cpp
    handler_circuit.hpp handler_circuit.cpp
    job_expiry.hpp
    job_hooks.hpp job_hooks.cpp
    job_keeper.hpp job_keeper.cpp
    job_notices.hpp job_notices.cpp
    job_route.hpp job_route.cpp
    job_verdict.hpp job_verdict.cpp
    keeper_steps.hpp
    locked_rows.hpp
    lease_guard.hpp lease_guard.cpp
    message_blame.hpp message_blame.cpp
    namesake_watch.hpp
    ordered_sender.hpp ordered_sender.cpp
    outage.hpp
    outcome_rules.hpp
    poll_pace.hpp poll_pace.cpp
    purge_plan.hpp purge_plan.cpp
    read_ahead.hpp read_ahead.cpp
    reading.hpp reading.cpp
    receiver_core.hpp receiver_core.cpp
    relay_core.hpp relay_core.cpp
    relay_core_crashes.cpp
    relay_core_fairness.cpp
    relay_core_intake.cpp
    relay_core_outcomes.cpp
    relay_core_plan.cpp
    relay_core_probes.cpp
    relay_core_runs.cpp
    relay_core_sharing.cpp
    relay_core_store.cpp
    relay_items.hpp relay_items.cpp
    relay_steps.hpp
    route_lag.hpp route_lag.cpp
    route_queue.hpp route_queue.cpp
    saga_decisions.hpp saga_decisions.cpp
    saga_machine.hpp saga_machine.cpp
    saga_machine_inputs.cpp
    saga_machine_operators.cpp
    saga_process.hpp saga_process.cpp
    code_saga.hpp code_saga.cpp
    schedule_plan.hpp schedule_plan.cpp
    send_ahead.hpp
    settle_draft.hpp settle_draft.cpp
    starvation_watch.hpp
    take_plan.hpp take_plan.cpp
    ticket_desk.hpp ticket_desk.cpp
    verdict.hpp verdict.cpp
    worker_core.hpp worker_core.cpp
    worker_core_attempts.cpp
    worker_core_plan.cpp
    worker_core_tickets.cpp
    worker_steps.hpp
    housekeeping_plan.hpp housekeeping_plan.cpp
    settle_trouble.hpp settle_trouble.cpp
    handler_watch.hpp handler_watch.cpp
    job_isolation.hpp job_isolation.cpp
    worker_core_faults.cpp
    release_brake.hpp release_brake.cpp
    start_line.hpp start_line.cpp
    worker_core_starts.cpp
  DEPENDS base values schedule postrider_dep_boost)
