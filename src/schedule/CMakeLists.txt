# Cron expressions, time zones, and the slots that both make. The only user of the date library.
postrider_library(schedule
  SOURCES
    closing_rule.hpp closing_rule.cpp
    cron.hpp cron.cpp
    schedule.cpp
    slots.hpp slots.cpp
    time_zone.hpp time_zone.cpp
  DEPENDS base values
  PRIVATE_DEPENDS postrider_dep_date postrider_dep_fmt)
