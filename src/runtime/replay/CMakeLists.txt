# Runs replays beside the relay, and plans those of job routes.
postrider_subject(replay
  USES routes session
  SOURCES
    archive_file.hpp archive_file.cpp
    event_reader.hpp event_reader.cpp
    event_record.hpp event_record.cpp
    job_survey.hpp job_survey.cpp
    replay.hpp
    replay_cursor.hpp replay_cursor.cpp
    replay_pace.hpp replay_pace.cpp
    replay_run.hpp replay_run.cpp
    replay_service.hpp replay_service.cpp
    replay_table.hpp replay_table.cpp
    replayed_route.hpp replayed_route.cpp)
