# What Kafka's publisher and consumer share: settings, connecting, and what error codes mean.
if(NOT POSTRIDER_HAS_KAFKA)
  return()
endif()

postrider_library(broker_kafka
  SOURCES
    kafka_client.hpp kafka_client.cpp
    kafka_errors.hpp kafka_errors.cpp
    kafka_handles.hpp kafka_handles.cpp
    kafka_settings.hpp kafka_settings.cpp
  DEPENDS base values postrider_dep_rdkafka
  PRIVATE_DEPENDS postrider_dep_fmt)
