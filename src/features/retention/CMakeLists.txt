# `purge` and `erase`.
postrider_feature(retention
  SOURCES
    commands.hpp commands.cpp
    erase.cpp
    erasure.hpp erasure.cpp
    purge.cpp
    saga_erasure.hpp saga_erasure.cpp
  SQL sql/retention.sql)
