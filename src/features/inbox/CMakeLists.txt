# `receive` and `inbox`.
postrider_feature(inbox
  USES relay
  SOURCES
    commands.hpp commands.cpp
    inbox.cpp
    inbox_backlog.hpp inbox_backlog.cpp
    receive.cpp
  SQL sql/inbox.sql)
