# `purge` and `erase`, with the archive.
postrider_feature(retention
  USES excerpts
  SOURCES
    archive.hpp archive.cpp
    commands.hpp commands.cpp
    erase.cpp
    erasure.hpp erasure.cpp
    purge.cpp
    purge_failures.cpp
    purger.hpp
    saga_erasure.hpp saga_erasure.cpp
  SQL sql/retention.sql)
