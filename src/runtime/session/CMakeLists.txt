# The settings and the backend of one database.
postrider_subject(session
  SOURCES
    session.hpp session.cpp)
