# What relays record about their routes: outages, and which routes were in force when.
postrider_feature(route_health
  SOURCES
    health_report.hpp health_report.cpp
    route_history.hpp route_history.cpp
    route_recorder.hpp route_recorder.cpp
  SQL sql/routes.sql)
