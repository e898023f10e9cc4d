# What several features share: running statements by name, and selecting events and times.
postrider_feature(common
  SOURCES
    backlog_source.hpp
    event_filter.hpp event_filter.cpp
    sql_words.hpp
    statements.hpp statements.cpp
    tables.hpp tables.cpp
    time_window.hpp time_window.cpp
  SQL sql/common.sql)
