# What applications link. packaging/CMakeLists.txt reads this file.
postrider_component(mail
  DESCRIPTION "Postrider's destination of mail over SMTP"
  LIBRARIES publisher_mail
  REQUIRES http)
