postrider_library(consumer_pull
  SOURCES pull_consumer.hpp pull_consumer.cpp
  DEPENDS base values
  PRIVATE_DEPENDS Threads::Threads)
