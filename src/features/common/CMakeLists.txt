# What several features share: running SQL, showing records, and selecting events and times.
postrider_feature(common
  SOURCES
    backlog_source.hpp
    event_filter.hpp event_filter.cpp
    fields.hpp fields.cpp
    sql_words.hpp
    tables.hpp tables.cpp
    time_window.hpp time_window.cpp
  SQL sql/common.sql)
