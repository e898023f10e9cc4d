# The only place that lists backends: URL scheme to factory.

# Adding a destination's name here is all that the program needs outside of that destination's own
# folder: see docs/internals/publisher.md. Messages list the schemes in this order.
set(destinations file amqp kafka nats redis http telegram mail aws)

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
# Only the program runs handlers in other processes.
if(POSTRIDER_BUILD_PROGRAM)
  postrider_register_backend(runner_exec POSTRIDER_REGISTRY_EXEC)
  postrider_register_backend(runner_stdio POSTRIDER_REGISTRY_EXEC)
  postrider_register_backend(runner_http POSTRIDER_REGISTRY_HTTP)
endif()

# For the IAM tokens of Amazon RDS.
if(TARGET postrider_broker_aws)
  list(APPEND backends broker_aws)
endif()

# The declaration of a destination is compiled even if the destination is not, so that the program
# knows its keys and can say that it is not built in.
set(declarations "")
set(prototypes "")
set(calls "")
foreach(name IN LISTS destinations)
  string(TOUPPER ${name} upper)
  postrider_register_backend(publisher_${name} POSTRIDER_BUILT_${upper})
  if(TARGET postrider_consumer_${name})
    list(APPEND backends consumer_${name})
  endif()
  list(APPEND declarations "${PROJECT_SOURCE_DIR}/src/connectors/${name}/${name}_declaration.cpp")
  string(APPEND prototypes "Declaration declare_${name}();\n")
  string(APPEND calls "declare_${name}(), ")
endforeach()
configure_file(declarations.cpp.in declarations.cpp @ONLY)

postrider_library(registry
  OPTIMIZE -Og
  SOURCES
    client_versions.cpp
    declaration.hpp declaration.cpp
    key_binder.hpp key_binder.cpp
    rds_login.hpp rds_login.cpp
    redact.cpp
    registry.hpp registry.cpp
    rotation.hpp rotation.cpp
    runners.hpp runners.cpp
    ${declarations} "${CMAKE_CURRENT_BINARY_DIR}/declarations.cpp"
  DEPENDS config_spec
  PRIVATE_DEPENDS base values consumer_common ${backends} postrider_dep_fmt)
target_compile_definitions(postrider_registry PRIVATE ${definitions})
