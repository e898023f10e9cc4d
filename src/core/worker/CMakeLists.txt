postrider_subject(worker
  USES failure jobs
  SOURCES
    adaptive_concurrency.hpp
    fair_share.hpp fair_share.cpp
    handler_circuit.hpp handler_circuit.cpp
    handler_watch.hpp handler_watch.cpp
    release_brake.hpp release_brake.cpp
    start_line.hpp start_line.cpp
    stray_attempts.hpp
    take_plan.hpp take_plan.cpp
    ticket_desk.hpp ticket_desk.cpp
    worker_core.hpp worker_core.cpp
    worker_core_attempts.cpp
    worker_core_faults.cpp
    worker_core_plan.cpp
    worker_core_starts.cpp
    worker_core_tickets.cpp
    worker_group.hpp worker_group.cpp
    worker_steps.hpp)
