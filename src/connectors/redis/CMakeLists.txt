# What everybody who talks to Redis shares: connecting, TLS, login, and what its answers mean.
if(NOT POSTRIDER_HAS_REDIS)
  return()
endif()

postrider_library(broker_redis
  SOURCES
    redis_cluster.hpp redis_cluster.cpp
    redis_connection.hpp redis_connection.cpp
    redis_errors.hpp redis_errors.cpp
    redis_login.hpp redis_login.cpp
    redis_replication.hpp redis_replication.cpp
    redis_tls.hpp redis_tls.cpp
  DEPENDS base broker_common
  PRIVATE_DEPENDS postrider_dep_hiredis postrider_dep_openssl)

postrider_library(publisher_redis
  SOURCES
    cluster_pipeline.hpp cluster_pipeline.cpp
    redis_publisher.cpp
    replica_gate.hpp replica_gate.cpp
  DEPENDS base values broker_redis publisher_common)

postrider_library(consumer_redis
  SOURCES group_scripts.hpp redis_consumer.cpp
  DEPENDS base broker_redis consumer_pull)
