# `receive` and `inbox`.
postrider_feature(inbox
  SOURCES
    commands.hpp commands.cpp
    inbox.cpp
    receive.cpp)
