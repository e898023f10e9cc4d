if(NOT POSTRIDER_HAS_REDIS)
  return()
endif()

postrider_library(publisher_redis
  SOURCES redis_publisher.cpp replica_gate.hpp replica_gate.cpp
  DEPENDS base values broker_redis publisher_common)
