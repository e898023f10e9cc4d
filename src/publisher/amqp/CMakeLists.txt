# RabbitMQ over rabbitmq-c. The connection belongs to a thread of its own, see mailbox.hpp.
if(NOT POSTRIDER_HAS_RABBITMQ)
  return()
endif()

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
