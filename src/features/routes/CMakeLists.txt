# `route` and `target`.
postrider_feature(routes
  USES events retention route_health sagas
  SOURCES
    commands.hpp commands.cpp
    destinations.hpp destinations.cpp
    route.cpp
    route_probe.hpp route_probe.cpp
    route_testing.cpp
    target.cpp)
