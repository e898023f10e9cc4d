# What the clients of several brokers share.
postrider_library(broker_common
  SOURCES
    credential_cache.hpp
    error_row.hpp
    option_checks.hpp option_checks.cpp
    server_url.hpp server_url.cpp
  DEPENDS base values
  PRIVATE_DEPENDS postrider_dep_fmt)

# What the publishers of all brokers share.
postrider_library(publisher_common
  SOURCES
    address_check.hpp address_check.cpp
    cloudevents.hpp cloudevents.cpp
    envelope.hpp envelope.cpp
    message_limits.hpp message_limits.cpp
    pipeline.hpp pipeline.cpp
    rate_limiter.hpp rate_limiter.cpp
    run_tally.hpp run_tally.cpp
    transport_headers.hpp
  DEPENDS base values
  PRIVATE_DEPENDS postrider_dep_fmt Threads::Threads postrider_dep_json)

# Any broker's consumer as source of tasks for workers.
postrider_library(consumer_common
  SOURCES
    consumer_task_source.hpp consumer_task_source.cpp
    consumer_tasks.hpp
    task_message.hpp task_message.cpp
  DEPENDS base values
  PRIVATE_DEPENDS postrider_dep_fmt postrider_dep_json)

# Tags, room and waking for the consumers of NATS, Redis and SQS.
postrider_library(consumer_pull
  SOURCES pull_consumer.hpp pull_consumer.cpp
  DEPENDS base values
  PRIVATE_DEPENDS Threads::Threads)
