# `dead`.
postrider_feature(dead
  SOURCES
    commands.hpp commands.cpp
    dead.cpp)
