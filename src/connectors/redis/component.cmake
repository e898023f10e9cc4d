# What applications link. packaging/CMakeLists.txt reads this file.
postrider_component(redis
  DESCRIPTION "Postrider on Redis Streams"
  LIBRARIES publisher_redis consumer_redis broker_redis)
