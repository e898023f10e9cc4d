if(NOT POSTRIDER_HAS_NATS)
  return()
endif()

postrider_library(publisher_nats
  SOURCES nats_publisher.cpp
  DEPENDS base values broker_nats publisher_common)
