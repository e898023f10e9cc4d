# postrider.toml, the environment and flags as checked values.
postrider_library(config
  OPTIMIZE -Og
  SOURCES
    aws_keys.cpp
    check.hpp check.cpp
    declared_sagas.hpp declared_sagas.cpp
    document.hpp document.cpp
    duration.hpp duration.cpp
    expand.hpp expand.cpp
    kafka_keys.cpp
    key_builders.hpp key_builders.cpp
    keys.hpp keys.cpp
    load.hpp load.cpp
    mail_keys.cpp
    scaling_keys.cpp
    schedule_check.hpp schedule_check.cpp
    security_keys.cpp
    receive_keys.cpp
    settings.hpp
    store_url.hpp store_url.cpp
    stream_keys.cpp
    suggestion.hpp suggestion.cpp
    telegram_keys.cpp
    telemetry_keys.cpp
    time_text.hpp time_text.cpp
    toml_file.hpp toml_file.cpp
    typed_text.hpp typed_text.cpp
    warnings.hpp warnings.cpp
  DEPENDS base values
  PRIVATE_DEPENDS schedule postrider_dep_fmt postrider_dep_toml)
