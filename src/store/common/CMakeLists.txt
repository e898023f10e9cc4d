postrider_library(store_common
  SOURCES
    dialect_texts.hpp dialect_texts.cpp
    attempt_check.hpp
    due_finder.hpp due_finder.cpp
    brief_lock_waits.hpp
    deferred_jobs.hpp deferred_jobs.cpp
    durations_codec.cpp
    event_pool.hpp event_pool.cpp
    event_row.cpp
    headers_codec.cpp
    hooks_codec.hpp hooks_codec.cpp
    job_results.hpp
    job_without_event.hpp
    keyless_search.hpp keyless_search.cpp
    lane_reads.hpp
    step_record.hpp step_record.cpp
    usable_schema.hpp
    open_rows.hpp
    outbox_writing.cpp
    route_lines.hpp route_lines.cpp
    schema_change.hpp schema_change.cpp
    serial_backlog.hpp
    sql_names.cpp
    storable_text.hpp
    strings_codec.hpp strings_codec.cpp
    sweep.hpp sweep.cpp
    token_bucket.hpp
    turn_finder.hpp turn_finder.cpp
  DEPENDS base values
  PRIVATE_DEPENDS postrider_dep_fmt postrider_dep_json)
target_compile_definitions(postrider_store_common
                           PRIVATE "POSTRIDER_VERSION=\"${PROJECT_VERSION}\"")
