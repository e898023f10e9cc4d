# `token` and `audit`, with the database roles.
postrider_feature(access
  SOURCES
    api_roles.hpp api_roles.cpp
    audit.cpp
    commands.hpp commands.cpp
    grants.hpp grants.cpp
    token.cpp
  SQL sql/api_roles.sql sql/grants.sql)
