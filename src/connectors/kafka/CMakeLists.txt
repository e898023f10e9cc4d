# What Kafka's publisher and consumer share: settings, connecting, and what error codes mean.
if(NOT POSTRIDER_HAS_KAFKA)
  return()
endif()

# Logins with a token need the HTTP client.
set(token_issuers "")
if(TARGET postrider_broker_aws)
  set(token_issuers broker_aws)
endif()

postrider_library(broker_kafka
  SOURCES
    kafka_client.hpp kafka_client.cpp
    kafka_errors.hpp kafka_errors.cpp
    kafka_handles.hpp kafka_handles.cpp
    kafka_settings.hpp kafka_settings.cpp
    kafka_token.hpp kafka_token.cpp
  DEPENDS base values postrider_dep_rdkafka
  PRIVATE_DEPENDS postrider_dep_fmt ${token_issuers})
if(token_issuers)
  target_compile_definitions(postrider_broker_kafka PRIVATE POSTRIDER_KAFKA_TOKENS)
endif()

# Apache Kafka as destination.
postrider_library(publisher_kafka
  SOURCES
    kafka_durability.hpp kafka_durability.cpp
    kafka_outcome.hpp kafka_outcome.cpp
    kafka_producer.hpp kafka_producer.cpp
    kafka_publisher.cpp
    kafka_run_producer.hpp kafka_run_producer.cpp
  DEPENDS base values broker_kafka publisher_common
  PRIVATE_DEPENDS postrider_dep_fmt)

# A member of a Kafka consumer group.
postrider_library(consumer_kafka
  SOURCES
    group_member.hpp group_member.cpp
    kafka_consumer.cpp
    log_watch.hpp log_watch.cpp
    offset_ledger.hpp offset_ledger.cpp
  DEPENDS base values broker_kafka)
