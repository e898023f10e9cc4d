# What everybody who talks to Redis shares: connecting, TLS, login, and what its answers mean.
if(NOT POSTRIDER_HAS_REDIS)
  return()
endif()

postrider_library(broker_redis
  SOURCES
    redis_connection.hpp redis_connection.cpp
    redis_errors.hpp redis_errors.cpp
    redis_login.hpp redis_login.cpp
    redis_replication.hpp redis_replication.cpp
    redis_tls.hpp redis_tls.cpp
  DEPENDS base broker_common
  PRIVATE_DEPENDS postrider_dep_hiredis postrider_dep_openssl)
