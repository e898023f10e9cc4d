if(NOT POSTRIDER_HAS_NATS)
  return()
endif()

postrider_library(consumer_nats
  SOURCES nats_consumer.cpp
  DEPENDS base broker_nats consumer_pull)
