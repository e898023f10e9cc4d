postrider_subject(inbox
  USES connection
  SOURCES
    postgres_inbox.cpp
    inbox.sql)
