# What the publishers of all brokers share.
postrider_library(publisher_common
  SOURCES
    address_check.hpp address_check.cpp
    cloudevents.hpp cloudevents.cpp
    envelope.hpp envelope.cpp
    message_limits.hpp message_limits.cpp
    pipeline.hpp pipeline.cpp
    run_tally.hpp run_tally.cpp
    transport_headers.hpp
  DEPENDS base values
  PRIVATE_DEPENDS postrider_dep_fmt Threads::Threads postrider_dep_json)
