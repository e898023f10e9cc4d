postrider_library(store_common
  SOURCES
    attempt_check.hpp
    durations_codec.cpp
    event_row.cpp
    headers_codec.cpp
    hooks_codec.hpp hooks_codec.cpp
    inbox_messages.sql
    inbox_sql.hpp inbox_sql.cpp
    listing_span.hpp listing_span.cpp
    outbox_writing.cpp
    query_inbox.hpp
    query_session.hpp
    rows_at_risk.hpp
    sql_names.cpp
    sql_inbox_operations.hpp sql_inbox_operations.cpp
    sql_inbox_store.hpp sql_inbox_store.cpp
    sql_target_store.hpp
    strings_codec.hpp strings_codec.cpp
    token_bucket.hpp
  DEPENDS base values
  PRIVATE_DEPENDS postrider_dep_fmt postrider_dep_json)
