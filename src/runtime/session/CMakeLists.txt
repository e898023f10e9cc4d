# The settings and the backend of one database.
postrider_subject(session
  SOURCES
    await_database.hpp
    identity_holder.hpp identity_holder.cpp
    privilege_check.hpp privilege_check.cpp
    roles.hpp roles.cpp
    session.hpp session.cpp)
