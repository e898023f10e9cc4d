# What the publishers of all brokers share.
postrider_library(publisher_common
  SOURCES
    cloudevents.hpp cloudevents.cpp
    envelope.hpp envelope.cpp
    message_limits.hpp message_limits.cpp
    percent_encoding.hpp
    transport_headers.hpp transport_headers.cpp
  DEPENDS base values
  PRIVATE_DEPENDS postrider_dep_fmt postrider_dep_json)
