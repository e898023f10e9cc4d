# What everybody who talks to RabbitMQ shares: connecting, login, TLS, and what its answers mean.
if(NOT POSTRIDER_HAS_RABBITMQ)
  return()
endif()

postrider_library(broker_amqp
  SOURCES
    amqp_client.hpp
    amqp_errors.hpp amqp_errors.cpp
    amqp_limits.hpp amqp_limits.cpp
    amqp_link.hpp amqp_link.cpp
    amqp_tls.hpp amqp_tls.cpp
    amqp_url.hpp amqp_url.cpp
    socket_guard.hpp
  DEPENDS base values postrider_dep_rabbitmq
  PRIVATE_DEPENDS postrider_dep_fmt postrider_dep_openssl)

# RabbitMQ over rabbitmq-c. The connection belongs to a thread of its own, see mailbox.hpp.
postrider_library(publisher_amqp
  SOURCES
    amqp_connection.hpp amqp_connection.cpp
    amqp_driver.hpp amqp_driver.cpp
    amqp_message.hpp amqp_message.cpp
    amqp_publisher.cpp
    confirm_window.hpp confirm_window.cpp
    mailbox.hpp mailbox.cpp
  DEPENDS base broker_amqp values publisher_common
  PRIVATE_DEPENDS postrider_dep_fmt Threads::Threads)

# RabbitMQ as consumer for receivers and as source of tasks for workers. The thread is theirs.
postrider_library(consumer_amqp
  SOURCES
    amqp_consumer.hpp amqp_consumer.cpp
    amqp_headers.hpp amqp_headers.cpp
    amqp_subscription.hpp amqp_subscription.cpp
    amqp_task_source.cpp
  DEPENDS base broker_amqp consumer_common values
  PRIVATE_DEPENDS postrider_dep_fmt postrider_dep_json)
