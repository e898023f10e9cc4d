# What adopts a table of the application.
postrider_library(store_adoption
  OPTIMIZE -Og
  SOURCES
    adopted_table.hpp adopted_table.cpp
    layouts.hpp layouts.cpp
    mapping.hpp mapping.cpp
    plan.hpp plan.cpp
    row_sql.hpp row_sql.cpp
    statements.hpp statements.cpp
    trigger.hpp trigger.cpp
  DEPENDS base tables values
  PRIVATE_DEPENDS store_common postrider_dep_fmt)

postrider_embed_sql(tables FILES sql/adoption.sql)
