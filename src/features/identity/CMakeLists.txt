# Shows and changes the store's identity.
postrider_feature(identity
  SOURCES
    commands.hpp commands.cpp
    identity.cpp
  SQL sql/identity.sql)
