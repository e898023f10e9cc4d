# postrider.toml, the environment and flags as checked values.
postrider_library(config
  OPTIMIZE -Og
  SOURCES
    check.hpp check.cpp
    declared_sagas.hpp declared_sagas.cpp
    document.hpp document.cpp
    duration.hpp duration.cpp
    expand.hpp expand.cpp
    key_builders.hpp
    key_text.cpp
    keys.hpp keys.cpp
    load.hpp load.cpp
    scaling_keys.cpp
    schedule_check.hpp schedule_check.cpp
    security_keys.cpp
    receive_keys.cpp
    settings.hpp
    settings_check.hpp settings_check.cpp
    store_url.hpp store_url.cpp
    stores.hpp stores.cpp
    suggestion.hpp suggestion.cpp
    telemetry_keys.cpp
    time_text.hpp time_text.cpp
    toml_file.hpp toml_file.cpp
    typed_text.hpp typed_text.cpp
    unknown_key.hpp unknown_key.cpp
    warnings.hpp warnings.cpp
    secret_files.hpp secret_files.cpp
    secret_variables.hpp secret_variables.cpp
    generated_ca.hpp generated_ca.cpp
  DEPENDS base config_spec values
  PRIVATE_DEPENDS registry schedule postrider_dep_fmt postrider_dep_toml)
