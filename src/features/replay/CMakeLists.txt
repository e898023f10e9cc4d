# `replay` and `rebuild`.
postrider_feature(replay
  SOURCES
    backlog.cpp
    commands.hpp commands.cpp
    rebuild.cpp
    replay.cpp
    replay_view.hpp replay_view.cpp)
