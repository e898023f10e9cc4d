# A member of a Kafka consumer group.
if(NOT POSTRIDER_HAS_KAFKA)
  return()
endif()

postrider_library(consumer_kafka
  SOURCES
    group_member.hpp group_member.cpp
    kafka_consumer.cpp
    log_watch.hpp log_watch.cpp
    offset_ledger.hpp offset_ledger.cpp
  DEPENDS base values broker_kafka)
