postrider_subject(inbox
  SOURCES
    inbox.sql)
