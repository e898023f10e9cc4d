# The destinations of routes, and what relays record about them.
postrider_subject(routes
  USES session
  SOURCES
    backfills.hpp backfills.cpp
    destinations.hpp destinations.cpp
    health_report.hpp health_report.cpp
    job_moves.cpp
    own_routes.hpp own_routes.cpp
    place_moves.cpp
    registry_tables.hpp registry_tables.cpp
    removed_routes.hpp removed_routes.cpp
    report_fence.hpp report_fence.cpp
    route_ages.hpp route_ages.cpp
    route_history.hpp route_history.cpp
    route_jobs.hpp route_jobs.cpp
    route_log.hpp route_log.cpp
    route_places.hpp route_places.cpp
    route_recorder.hpp route_recorder.cpp
    route_registration.hpp route_registration.cpp
    sharing_store.hpp sharing_store.cpp
    stored_routes.hpp stored_routes.cpp)
