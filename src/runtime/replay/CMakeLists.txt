# Sends replays beside the relay.
postrider_subject(replay
  USES routes session
  SOURCES
    archive_file.hpp archive_file.cpp
    event_reader.hpp event_reader.cpp
    event_record.hpp event_record.cpp
    replay.hpp
    replay_cursor.hpp replay_cursor.cpp
    replay_run.hpp replay_run.cpp
    replay_service.hpp replay_service.cpp
    replay_table.hpp replay_table.cpp)
