# Telegram's Bot API, over the client of the HTTP publisher.
if(NOT POSTRIDER_HAS_HTTP)
  return()
endif()

postrider_library(publisher_telegram
  OPTIMIZE -Og
  SOURCES
    telegram_answer.hpp telegram_answer.cpp
    telegram_call.hpp telegram_call.cpp
    telegram_markup.hpp telegram_markup.cpp
    telegram_options.hpp telegram_options.cpp
    telegram_pace.hpp telegram_pace.cpp
    telegram_publisher.cpp
    telegram_targets.hpp telegram_targets.cpp
  DEPENDS base values publisher_common publisher_http
  PRIVATE_DEPENDS store_sql postrider_dep_fmt postrider_dep_json)
