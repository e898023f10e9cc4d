# `route` and `target`.
postrider_feature(routes
  USES events
  SOURCES
    blocked_keys.hpp blocked_keys.cpp
    broker_hosts.hpp broker_hosts.cpp
    commands.hpp commands.cpp
    route.cpp
    route_backlogs.cpp
    route_forgetting.cpp
    route_plan.cpp
    route_probe.hpp route_probe.cpp
    route_subscribing.cpp
    route_testing.cpp
    subscribers.hpp subscribers.cpp
    target.cpp
  SQL sql/blocked_keys.sql)
