# `replay`, and the background work that sends replays.
postrider_feature(replay
  USES events routes
  SOURCES
    archive_file.hpp archive_file.cpp
    backlog.cpp
    commands.hpp commands.cpp
    event_reader.hpp event_reader.cpp
    replay.hpp replay.cpp
    replay_cursor.hpp replay_cursor.cpp
    replay_run.hpp replay_run.cpp
    replay_service.hpp replay_service.cpp
    replay_table.hpp replay_table.cpp
    replay_view.hpp replay_view.cpp
  SQL sql/replay.sql)
