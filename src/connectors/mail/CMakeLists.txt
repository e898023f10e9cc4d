# Mail over libcurl's SMTP client.
if(NOT POSTRIDER_HAS_HTTP)
  return()
endif()

set(idn "")
if(TARGET postrider_dep_idn2)
  set(idn postrider_dep_idn2)
endif()

postrider_library(publisher_mail
  OPTIMIZE -Og
  SOURCES
    connection_limit.hpp
    mail_address.hpp mail_address.cpp
    mail_mime.hpp mail_mime.cpp
    mail_options.hpp mail_options.cpp
    mail_payload.hpp mail_payload.cpp
    mail_publisher.cpp
    refusal_history.hpp refusal_history.cpp
    smtp_dialogue.hpp smtp_dialogue.cpp
    smtp_replies.hpp smtp_replies.cpp
    smtp_session.hpp smtp_session.cpp
  DEPENDS base values broker_common publisher_common publisher_http
  PRIVATE_DEPENDS postrider_dep_curl postrider_dep_fmt postrider_dep_json ${idn})
if(idn)
  target_compile_definitions(postrider_publisher_mail PRIVATE POSTRIDER_HAS_IDN2)
endif()
