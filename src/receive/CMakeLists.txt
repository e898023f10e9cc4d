# What `postrider receive` adds to the receiver: handlers in other processes, and webhooks.
postrider_library(receive
  OPTIMIZE -Og
  SOURCES
    message_dispatcher.hpp message_dispatcher.cpp
    webhook_consumer.hpp webhook_consumer.cpp
  DEPENDS admin base runtime
  PRIVATE_DEPENDS values postrider_dep_fmt postrider_dep_json Threads::Threads)
