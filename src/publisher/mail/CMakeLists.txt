# Mail over libcurl's SMTP client.
if(NOT POSTRIDER_HAS_HTTP)
  return()
endif()

postrider_library(publisher_mail
  OPTIMIZE -Og
  SOURCES
    mail_address.hpp mail_address.cpp
    mail_mime.hpp mail_mime.cpp
    mail_options.hpp mail_options.cpp
    mail_payload.hpp mail_payload.cpp
    mail_publisher.cpp
    smtp_dialogue.hpp smtp_dialogue.cpp
    smtp_session.hpp smtp_session.cpp
  DEPENDS base values broker_common publisher_common
  PRIVATE_DEPENDS postrider_dep_curl postrider_dep_fmt postrider_dep_json)
