# Grants, erasure and the archive: written once for all SQL databases, over `SqlSession`.
postrider_library(maintenance
  OPTIMIZE -Og
  SOURCES
    adopted_table.hpp adopted_table.cpp
    adoption.hpp adoption.cpp
    adoption_trigger.hpp adoption_trigger.cpp
    archive.hpp archive.cpp
    built_statements.hpp built_statements.cpp
    erasure.hpp erasure.cpp
    excerpts.hpp excerpts.cpp
    grants.hpp grants.cpp
    roles.hpp roles.cpp
    row_mover.hpp row_mover.cpp
    statements.hpp statements.cpp
  DEPENDS base values
  PRIVATE_DEPENDS store_common postrider_dep_fmt)

postrider_embed_sql(maintenance FILES sql/adoption.sql sql/excerpts.sql sql/grants.sql sql/retention.sql)
