# Shows the responses and handler output of failed attempts.
postrider_feature(excerpts
  USES events
  SOURCES
    commands.hpp commands.cpp
    events_excerpts.cpp)
