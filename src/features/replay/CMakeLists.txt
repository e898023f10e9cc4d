# `replay`.
postrider_feature(replay
  USES routes
  SOURCES
    backlog.cpp
    commands.hpp commands.cpp
    replay.cpp
    replay_view.hpp replay_view.cpp)
