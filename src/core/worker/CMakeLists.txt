postrider_subject(worker
  USES failure jobs
  SOURCES
    adaptive_concurrency.hpp
    attempt_judge.hpp attempt_judge.cpp
    broker_connection.hpp broker_connection.cpp
    current_step.hpp
    fair_share.hpp fair_share.cpp
    fetch_capacity.hpp fetch_capacity.cpp
    fetch_pace.hpp fetch_pace.cpp
    handler_circuit.hpp handler_circuit.cpp
    handler_watch.hpp handler_watch.cpp
    heartbeats.hpp heartbeats.cpp
    job_store_calls.hpp job_store_calls.cpp
    release_brake.hpp release_brake.cpp
    reservation_plan.hpp reservation_plan.cpp
    result_queue.hpp result_queue.cpp
    running_attempts.hpp running_attempts.cpp
    slot_gathering.hpp
    start_line.hpp start_line.cpp
    stray_attempts.hpp
    subscriber_shares.hpp subscriber_shares.cpp
    take_plan.hpp take_plan.cpp
    ticket_desk.hpp ticket_desk.cpp
    worker_core.hpp worker_core.cpp
    worker_core_plan.cpp
    worker_core_tickets.cpp
    worker_group.hpp worker_group.cpp
    worker_phase.hpp
    worker_steps.hpp)
