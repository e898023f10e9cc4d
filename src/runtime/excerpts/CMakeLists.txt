# Keeps the responses and handler output of failed attempts.
postrider_subject(excerpts
  USES session
  SOURCES
    excerpt_recorder.hpp excerpt_recorder.cpp
    excerpts.hpp excerpts.cpp)
