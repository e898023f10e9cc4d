# Relays an outbox table that the application already has.
postrider_feature(adoption
  SOURCES
    adopt.hpp adopt.cpp
    adopted_rows.hpp adopted_rows.cpp
    adopted_table.hpp adopted_table.cpp
    adoption.hpp adoption.cpp
    adoption_trigger.hpp adoption_trigger.cpp
    built_statements.hpp built_statements.cpp
    commands.hpp
    row_mover.hpp row_mover.cpp
  SQL sql/adoption.sql)
