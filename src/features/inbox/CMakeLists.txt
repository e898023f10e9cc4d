# `receive` and `inbox`.
postrider_feature(inbox
  USES housekeeping relay sagas status
  SOURCES
    commands.hpp commands.cpp
    inbox.cpp
    inbox_backlog.hpp inbox_backlog.cpp
    receive.cpp
    receiver_reports.hpp receiver_reports.cpp
    receiver_watch.hpp receiver_watch.cpp
  SQL sql/inbox.sql)
