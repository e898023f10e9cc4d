# What everybody who talks to NATS shares: connecting, login, TLS, and what its answers mean.
if(NOT POSTRIDER_HAS_NATS)
  return()
endif()

postrider_library(broker_nats
  SOURCES
    jetstream_reply.hpp jetstream_reply.cpp
    nats_connection.hpp nats_connection.cpp
    nats_errors.hpp nats_errors.cpp
    nats_login.hpp nats_login.cpp
    nats_packet.hpp nats_packet.cpp
  DEPENDS base broker_common postrider_dep_libnats
  PRIVATE_DEPENDS postrider_dep_json)

postrider_library(publisher_nats
  SOURCES nats_publisher.cpp stream_lookup.hpp stream_lookup.cpp
  DEPENDS base values broker_nats publisher_common)

postrider_library(consumer_nats
  SOURCES nats_consumer.cpp reading_turn.hpp reading_turn.cpp
  DEPENDS base broker_nats consumer_pull)
