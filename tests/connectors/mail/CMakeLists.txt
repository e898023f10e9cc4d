# Mail, against a real SMTP server.
postrider_test_folder()

if(NOT TARGET postrider_publisher_mail)
  return()
endif()

postrider_test_library(test_mail
  SOURCES mail_harness.hpp mail_harness.cpp smtp_server.hpp smtp_server.cpp
  DEPENDS publisher_mail test_servers postrider_dep_json)

postrider_test(mail_test
  PART connectors FOR *Ten_thousand*
  SOURCES mail_parts_test.cpp mail_publisher_test.cpp mail_refusals_test.cpp
  DEPENDS test_mail publisher_conformance)

if(TARGET postrider AND TARGET postrider_store_sqlite)
  postrider_test(cli_mail_test
    SOURCES cli_mail_test.cpp
    DEPENDS test_mail test_program)
  add_dependencies(cli_mail_test postrider)
endif()

if(TARGET postrider_publisher_mail)
  postrider_python_test(postfix_test PART connectors)
endif()
