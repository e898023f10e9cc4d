# What the clients of several brokers share.
postrider_library(broker_common
  SOURCES
    credential_cache.hpp
    error_row.hpp
    option_checks.hpp option_checks.cpp
    server_url.hpp server_url.cpp
  DEPENDS base values
  PRIVATE_DEPENDS postrider_dep_fmt)
