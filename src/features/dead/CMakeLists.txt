# `dead`.
postrider_feature(dead
  USES events
  SOURCES
    commands.hpp commands.cpp
    dead.cpp)
