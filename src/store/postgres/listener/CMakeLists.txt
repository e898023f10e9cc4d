postrider_subject(listener
  USES connection
  SOURCES
    database_listener.cpp
    listener.sql
    notify_allowance.hpp)
