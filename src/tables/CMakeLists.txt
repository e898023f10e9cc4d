# Runs named statements with typed rows on any store, and has the tables of jobs' schedules. The
# runtime and the features add their own statements to this library's list.
postrider_library(tables
  OPTIMIZE -Og
  SOURCES
    event_filter.hpp event_filter.cpp
    job_schedule.hpp job_schedule.cpp
    job_schedule_table.hpp job_schedule_table.cpp
    job_writing.hpp job_writing.cpp
    other_tables.hpp other_tables.cpp
    sql_words.hpp
    store_identity.hpp
    table_check.hpp table_check.cpp
    tables.hpp tables.cpp
  DEPENDS base
  PRIVATE_DEPENDS core schedule store_common store_sql values postrider_dep_fmt postrider_dep_json)

postrider_embed_sql(tables FILES common.sql job_schedules.sql jobs.sql owed.sql)
