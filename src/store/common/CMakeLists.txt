postrider_library(store_common
  SOURCES
    dialect_texts.hpp dialect_texts.cpp
    attempt_check.hpp
    finders/due_finder.hpp finders/due_finder.cpp
    brief_lock_waits.hpp
    finders/deferred_jobs.hpp finders/deferred_jobs.cpp
    durations_codec.cpp
    event_pool.hpp event_pool.cpp
    event_row.cpp
    headers_codec.cpp
    hooks_codec.hpp hooks_codec.cpp
    job_options_codec.hpp job_options_codec.cpp
    job_overrides.hpp
    job_results.hpp
    job_without_event.hpp
    finders/keyless_search.hpp finders/keyless_search.cpp
    finders/lane_reads.hpp
    statement_words.hpp
    step_record.hpp step_record.cpp
    usable_schema.hpp
    finders/open_rows.hpp
    outbox_writing.cpp
    pool/borrower.hpp pool/borrower.cpp
    pool/host_choice.hpp
    pool/known_server.hpp
    pool/link.hpp
    pool/link_pool.hpp pool/link_pool.cpp pool/link_pool_budget.cpp
    pool/server_budget.hpp pool/server_budget.cpp
    finders/route_lines.hpp finders/route_lines.cpp
    list_parameters.hpp
    lost_leases.hpp
    route_lease_plan.hpp
    schema_change.hpp schema_change.cpp
    finders/serial_backlog.hpp
    shrinking_batch.hpp
    snapshot_isolation.hpp
    sql_names.cpp
    storable_text.hpp
    strings_codec.hpp strings_codec.cpp
    finders/sweep.hpp finders/sweep.cpp
    token_bucket.hpp
    trimming_purger.hpp
    finders/turn_finder.hpp finders/turn_finder.cpp
  DEPENDS base values
  PRIVATE_DEPENDS postrider_dep_fmt postrider_dep_json)
target_compile_definitions(postrider_store_common
                           PRIVATE "POSTRIDER_VERSION=\"${PROJECT_VERSION}\"")
