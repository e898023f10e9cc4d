# The guarantees as checks on a history: for the simulator, the process tests and `postrider verify`.
postrider_library(checker
  OPTIMIZE -O1
  SOURCES
    checker.hpp
    json_lines.hpp json_lines.cpp
    records.hpp
    rules.hpp
    table_checks.hpp table_checks.cpp
    trace_checks.hpp trace_checks.cpp
  DEPENDS base values
  PRIVATE_DEPENDS postrider_dep_fmt postrider_dep_json)
