# What several features share: showing records, and selecting times.
postrider_feature(common
  SOURCES
    backlog_source.hpp
    error_view.hpp error_view.cpp
    fields.hpp fields.cpp
    halted_keys.hpp halted_keys.cpp
    named_ids.hpp named_ids.cpp
    paging.hpp paging.cpp
    readers.hpp readers.cpp
    route_lookup.hpp route_lookup.cpp
    saga_work.hpp saga_work.cpp
    time_window.hpp time_window.cpp
  SQL sql/halted_keys.sql sql/route_lookup.sql)
