postrider_subject(relay
  USES failure housekeeping jobs
  SOURCES
    byte_budget.hpp byte_budget.cpp
    commit_order.hpp
    commits.hpp commits.cpp
    crash_search.hpp crash_search.cpp
    crash_watch.hpp crash_watch.cpp
    delivery_reader.hpp delivery_reader.cpp
    delivery_results.hpp delivery_results.cpp
    due_plan.hpp
    event_reader.hpp event_reader.cpp
    event_router.hpp event_router.cpp
    fairness.hpp fairness.cpp
    lease_guard.hpp lease_guard.cpp
    messages_in_flight.hpp messages_in_flight.cpp
    namesake_watch.hpp
    open_deliveries.hpp open_deliveries.cpp
    open_events.hpp open_events.cpp
    owed_reader.hpp owed_reader.cpp
    parking.hpp parking.cpp
    poll_pace.hpp poll_pace.cpp
    reading.hpp reading.cpp
    relay_core.hpp relay_core.cpp
    relay_core_plan.cpp
    relay_items.hpp relay_items.cpp
    relay_leases.hpp relay_leases.cpp
    relay_pass.hpp
    relay_routes.hpp relay_routes.cpp
    relay_steps.hpp
    route_backlog.hpp route_backlog.cpp
    route_lag.hpp route_lag.cpp
    route_queue.hpp route_queue.cpp
    route_sender.hpp route_sender.cpp
    send_ahead.hpp
    settle_draft.hpp settle_draft.cpp
    settle_trouble.hpp settle_trouble.cpp
    starvation_watch.hpp
    store_turns.hpp store_turns.cpp)
