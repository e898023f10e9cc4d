# `relay`.
postrider_feature(relay
  SOURCES
    commands.hpp commands.cpp
    relay.cpp
    relay_backlog.hpp relay_backlog.cpp
    relay_summary.hpp relay_summary.cpp)
