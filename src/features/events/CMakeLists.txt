# `emit`, `events` and `deliveries`: where an event is, and why it waits.
postrider_feature(events
  SOURCES
    commands.hpp commands.cpp
    deliveries.cpp
    delivery_view.hpp delivery_view.cpp
    emit.cpp
    event_search.hpp event_search.cpp
    event_tail.hpp event_tail.cpp
    event_view.hpp event_view.cpp
    events.cpp
    events_discard.cpp
    held_events.hpp held_events.cpp
    incident_view.hpp incident_view.cpp
    inspection.hpp inspection.cpp
    reasons.hpp reasons.cpp
    replay_history.hpp replay_history.cpp
    successors.hpp successors.cpp
    timeline.hpp timeline.cpp
  SQL sql/deliveries.sql sql/events.sql sql/successors.sql)
