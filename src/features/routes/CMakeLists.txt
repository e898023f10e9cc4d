# `route` and `target`.
postrider_feature(routes
  USES events
  SOURCES
    broker_hosts.hpp broker_hosts.cpp
    commands.hpp commands.cpp
    find_route.hpp find_route.cpp
    route.cpp
    route_backlogs.cpp
    route_forgetting.cpp
    route_plan.cpp
    route_probe.hpp route_probe.cpp
    route_subscribing.cpp
    route_testing.cpp
    target.cpp)
