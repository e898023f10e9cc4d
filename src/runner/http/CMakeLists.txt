# A request per job, over the libcurl client that webhooks use.
postrider_library(runner_http
  SOURCES
    http_exchange.hpp http_exchange.cpp
    http_runner.cpp
    http_verdict.hpp http_verdict.cpp
  DEPENDS base values publisher_http runner_common
  PRIVATE_DEPENDS postrider_dep_fmt postrider_dep_openssl Threads::Threads)
