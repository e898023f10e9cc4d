# Answers for an operator: where an event is, why it waits, and which routes are down. It is written
# once for all SQL databases.
postrider_library(inspect
  OPTIMIZE -Og
  SOURCES
    event_search.hpp event_search.cpp
    event_tail.hpp event_tail.cpp
    health_report.hpp health_report.cpp
    pending_delivery.hpp pending_delivery.cpp
    reasons.hpp reasons.cpp
    route_history.hpp route_history.cpp
    route_recorder.hpp route_recorder.cpp
    tables.hpp tables.cpp
    timeline.hpp timeline.cpp
  DEPENDS base values
  PRIVATE_DEPENDS maintenance store_common postrider_dep_fmt postrider_dep_json Threads::Threads)

postrider_embed_sql(inspect FILES sql/deliveries.sql sql/events.sql sql/routes.sql)
