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
