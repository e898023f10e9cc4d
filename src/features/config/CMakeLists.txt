# `init` and `config`.
postrider_feature(config
  SOURCES
    commands.hpp commands.cpp
    config.cpp
    config_findings.hpp config_findings.cpp
    init.cpp)
