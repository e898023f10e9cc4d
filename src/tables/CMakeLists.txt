# Runs named statements with typed rows on any store, and has the tables of jobs' schedules. Sagas,
# adoption, the runtime and the features add their own statements to this library's list.
postrider_library(tables
  OPTIMIZE -Og
  SOURCES
    backlog_tables.hpp backlog_tables.cpp
    event_filter.hpp event_filter.cpp
    job_schedule.hpp job_schedule.cpp
    job_schedule_table.hpp job_schedule_table.cpp
    job_writing.hpp job_writing.cpp
    other_tables.hpp other_tables.cpp
    sql_words.hpp
    store_identity.hpp
    table_check.hpp table_check.cpp
    tables.hpp tables.cpp
  DEPENDS base store_sql values
  PRIVATE_DEPENDS core schedule store_common postrider_dep_fmt postrider_dep_json)

postrider_embed_sql(tables FILES backlogs.sql common.sql job_schedules.sql jobs.sql owed.sql)

file(GLOB migrations CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/schema/sqlite/migrations/*.up.sql")
list(POP_BACK migrations newest)
string(REGEX REPLACE "^.*/0*([0-9]+)_[^/]+$" "\\1" newest "${newest}")
set_property(SOURCE table_check.cpp PROPERTY COMPILE_DEFINITIONS POSTRIDER_NEWEST_SCHEMA=${newest})
