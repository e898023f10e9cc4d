# Telegram, against a double of the Bot API on a real socket.
postrider_test_folder()

if(NOT TARGET postrider_publisher_telegram)
  return()
endif()

postrider_test_library(test_telegram
  SOURCES bot_api.hpp bot_api.cpp telegram_harness.hpp telegram_harness.cpp
          ../../conformance/packing_publisher.hpp
  DEPENDS publisher_telegram test_servers test_sqlite_database postrider_dep_json)

postrider_test(telegram_publisher_test
  SOURCES telegram_parts_test.cpp telegram_publisher_test.cpp
  DEPENDS test_telegram publisher_conformance)

postrider_test(telegram_faults_test
  SOURCES telegram_relay_test.cpp
  DEPENDS test_telegram engine store_memory)
