# What several features share: running SQL, showing records, and selecting events and times.
postrider_feature(common
  SOURCES
    backlog_source.hpp
    error_view.hpp error_view.cpp
    event_filter.hpp event_filter.cpp
    fields.hpp fields.cpp
    paging.hpp paging.cpp
    saga_work.hpp saga_work.cpp
    sql_words.hpp
    tables.hpp tables.cpp
    time_window.hpp time_window.cpp
  SQL sql/common.sql)
