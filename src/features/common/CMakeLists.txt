# What several features share: running statements by name, and --since and --until.
postrider_feature(common
  SOURCES
    backlog_source.hpp
    statements.hpp statements.cpp
    tables.hpp tables.cpp
    time_window.hpp time_window.cpp
  SQL sql/common.sql)
