# The only place that lists backends: URL scheme to factory.
set(backends "")
set(definitions "")

# Takes a backend in when this build has it: its target, and the macro that registry.cpp asks.
macro(postrider_register_backend name macro)
  if(TARGET postrider_${name})
    list(APPEND backends ${name})
    list(APPEND definitions ${macro}=1)
  endif()
endmacro()

postrider_register_backend(store_sqlite POSTRIDER_REGISTRY_SQLITE)
postrider_register_backend(store_postgres POSTRIDER_REGISTRY_POSTGRES)
postrider_register_backend(store_mariadb POSTRIDER_REGISTRY_MARIADB)
postrider_register_backend(publisher_kafka POSTRIDER_REGISTRY_KAFKA)
postrider_register_backend(consumer_kafka POSTRIDER_REGISTRY_KAFKA)
postrider_register_backend(publisher_nats POSTRIDER_REGISTRY_NATS)
postrider_register_backend(consumer_nats POSTRIDER_REGISTRY_NATS)
postrider_register_backend(publisher_redis POSTRIDER_REGISTRY_REDIS)
postrider_register_backend(consumer_redis POSTRIDER_REGISTRY_REDIS)
postrider_register_backend(publisher_amqp POSTRIDER_REGISTRY_AMQP)
postrider_register_backend(consumer_amqp POSTRIDER_REGISTRY_AMQP_SOURCE)
postrider_register_backend(publisher_http POSTRIDER_REGISTRY_WEBHOOK)
postrider_register_backend(publisher_telegram POSTRIDER_REGISTRY_TELEGRAM)
postrider_register_backend(publisher_mail POSTRIDER_REGISTRY_MAIL)
postrider_register_backend(publisher_aws POSTRIDER_REGISTRY_AWS)
postrider_register_backend(consumer_aws POSTRIDER_REGISTRY_AWS)
postrider_register_backend(runner_exec POSTRIDER_REGISTRY_EXEC)
postrider_register_backend(runner_stdio POSTRIDER_REGISTRY_EXEC)
postrider_register_backend(runner_http POSTRIDER_REGISTRY_HTTP)

postrider_library(registry
  OPTIMIZE -Og
  SOURCES
    client_versions.cpp
    redact.cpp
    registry.hpp registry.cpp
    runners.hpp runners.cpp
  PRIVATE_DEPENDS base values consumer_common publisher_file ${backends} postrider_dep_fmt)
target_compile_definitions(postrider_registry PRIVATE ${definitions})
