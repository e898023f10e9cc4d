# What applications link. packaging/CMakeLists.txt reads this file.
postrider_component(http
  DESCRIPTION "Postrider's destinations over HTTP: signed webhooks, and Telegram"
  LIBRARIES publisher_telegram publisher_http)
