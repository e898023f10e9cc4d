# Replays, written once for all SQL databases.
postrider_library(replay
  SOURCES
    archive_file.hpp archive_file.cpp
    batch_sender.hpp batch_sender.cpp
    event_reader.hpp event_reader.cpp
    replay.hpp
    replay_run.hpp replay_run.cpp
    replay_service.hpp replay_service.cpp
    replay_table.hpp replay_table.cpp
    statements.hpp statements.cpp
  DEPENDS base values
  PRIVATE_DEPENDS core maintenance store_common postrider_dep_fmt Threads::Threads)

postrider_embed_sql(replay FILES sql/replay.sql)
