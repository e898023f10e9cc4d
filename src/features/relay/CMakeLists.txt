# `relay`.
postrider_feature(relay
  USES status
  SOURCES
    commands.hpp commands.cpp
    hosted_relay.hpp hosted_relay.cpp
    many_stores.cpp
    relay.cpp relay_loop.hpp
    relay_backlog.hpp relay_backlog.cpp
    relay_summary.hpp relay_summary.cpp)
