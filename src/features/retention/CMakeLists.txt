# `purge` and `erase`.
postrider_feature(retention
  USES jobs
  SOURCES
    commands.hpp commands.cpp
    erase.cpp
    erasure.hpp erasure.cpp
    erasure_filter.hpp
    other_erasure.hpp other_erasure.cpp
    purge.cpp
    saga_erasure.hpp saga_erasure.cpp
  SQL sql/retention.sql)
