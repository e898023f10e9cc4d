# Keeps and shows the responses and handler output of failed attempts.
postrider_feature(excerpts
  USES events
  SOURCES
    commands.hpp commands.cpp
    events_excerpts.cpp
    excerpt_recorder.hpp excerpt_recorder.cpp
    excerpts.hpp excerpts.cpp
  SQL sql/excerpts.sql)
