if(NOT POSTRIDER_HAS_REDIS)
  return()
endif()

postrider_library(consumer_redis
  SOURCES group_scripts.hpp redis_consumer.cpp
  DEPENDS base broker_redis consumer_pull)
