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
