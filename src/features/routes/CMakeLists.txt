# `route` and `target`, with the health and history of routes.
postrider_feature(routes
  SOURCES
    commands.hpp commands.cpp
    destinations.hpp destinations.cpp
    health_report.hpp health_report.cpp
    route.cpp
    route_history.hpp route_history.cpp
    route_probe.hpp route_probe.cpp
    route_recorder.hpp route_recorder.cpp
    route_testing.cpp
    target.cpp
  SQL sql/routes.sql)
