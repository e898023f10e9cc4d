# RabbitMQ as consumer for receivers and as source of tasks for workers. The thread is theirs.
if(NOT POSTRIDER_HAS_RABBITMQ)
  return()
endif()

postrider_library(consumer_amqp
  SOURCES
    amqp_consumer.hpp amqp_consumer.cpp
    amqp_headers.hpp amqp_headers.cpp
    amqp_subscription.hpp amqp_subscription.cpp
    amqp_task_source.cpp
  DEPENDS base broker_amqp consumer_common values
  PRIVATE_DEPENDS postrider_dep_fmt postrider_dep_json)
