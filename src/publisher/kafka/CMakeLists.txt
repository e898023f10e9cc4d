# Apache Kafka as destination.
if(NOT POSTRIDER_HAS_KAFKA)
  return()
endif()

postrider_library(publisher_kafka
  SOURCES
    kafka_durability.hpp kafka_durability.cpp
    kafka_outcome.hpp kafka_outcome.cpp
    kafka_producer.hpp kafka_producer.cpp
    kafka_publisher.cpp
    kafka_run_producer.hpp kafka_run_producer.cpp
  DEPENDS base values broker_kafka publisher_common
  PRIVATE_DEPENDS postrider_dep_fmt)
