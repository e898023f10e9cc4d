# Cron expressions, time zones, and the slots that both make. The only user of Abseil.
postrider_library(schedule
  SOURCES
    cron.hpp cron.cpp
    schedule.cpp
    slots.hpp slots.cpp
    time_zone.hpp time_zone.cpp
  DEPENDS base values
  PRIVATE_DEPENDS postrider_dep_absl postrider_dep_fmt)
