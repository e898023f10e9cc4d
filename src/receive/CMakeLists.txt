# What `postrider receive` adds to the receiver: handlers in other processes, and webhooks.
postrider_library(receive
  OPTIMIZE -Og
  SOURCES
    detached_inbox.hpp detached_inbox.cpp
    kept_results.hpp kept_results.cpp
    message_dispatcher.hpp message_dispatcher.cpp
    webhook_consumer.hpp webhook_consumer.cpp
  DEPENDS admin base
  PRIVATE_DEPENDS values postrider_dep_fmt postrider_dep_json Threads::Threads)
