# HTTP endpoints over libcurl.
if(NOT POSTRIDER_HAS_HTTP)
  return()
endif()

postrider_library(publisher_http
  SOURCES
    account_refusals.hpp
    http_addresses.hpp http_addresses.cpp
    http_answer.hpp http_answer.cpp
    http_client.hpp http_client.cpp
    http_errors.hpp http_errors.cpp
    http_message.hpp http_message.cpp
    http_oauth.hpp http_oauth.cpp
    http_options.hpp http_options.cpp
    http_publisher.cpp
    http_statuses.hpp http_statuses.cpp
    http_transfer.hpp http_transfer.cpp
  DEPENDS base values publisher_common postrider_dep_curl
  PRIVATE_DEPENDS postrider_dep_fmt postrider_dep_json)
target_compile_definitions(postrider_publisher_http
                           PRIVATE "POSTRIDER_VERSION=\"${PROJECT_VERSION}\"")
