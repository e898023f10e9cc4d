# `token` and `audit`, with the database roles.
postrider_feature(access
  SOURCES
    audit.cpp
    commands.hpp commands.cpp
    grants.hpp grants.cpp
    roles.hpp roles.cpp
    token.cpp
  SQL sql/grants.sql)
