# Any broker's consumer as source of tasks for workers.
postrider_library(consumer_common
  SOURCES
    consumer_task_source.hpp consumer_task_source.cpp
    task_message.hpp task_message.cpp
  DEPENDS base values
  PRIVATE_DEPENDS postrider_dep_fmt postrider_dep_json)
