# The only place that lists backends: URL scheme to factory. linked.hpp explains the archives.

# Adding a destination's name here is all that the program needs outside of that destination's own
# folder: see docs/internals/publisher.md. Messages list the schemes in this order.
set(destinations file amqp kafka nats redis http telegram mail aws)
set(stores sqlite postgres mariadb)
set(store_sources sqlite_backend.cpp postgres_backend.cpp mariadb_backend.cpp)

# The declaration of a destination is compiled even if the destination is not, so that the program
# knows its keys and can say that it is not built in.
set(declarations "")
set(prototypes "")
set(calls "")
set(links "")
foreach(name IN LISTS destinations)
  list(APPEND declarations "${PROJECT_SOURCE_DIR}/src/connectors/${name}/${name}_declaration.cpp")
  string(APPEND prototypes "Declaration declare_${name}();\n")
  string(APPEND calls "declare_${name}(), ")
endforeach()
foreach(name IN LISTS stores destinations ITEMS rds)
  string(APPEND prototypes "extern \"C\" [[gnu::weak]] void postrider_link_registry_${name}(Linked&);\n")
  string(APPEND links "&postrider_link_registry_${name}, ")
endforeach()
configure_file(declarations.cpp.in declarations.cpp @ONLY)

postrider_library(registry
  OPTIMIZE -Og
  SOURCES
    credential_variables.hpp credential_variables.cpp
    declaration.hpp declaration.cpp
    key_binder.hpp key_binder.cpp
    linked.hpp
    rds_login.hpp rds_login.cpp
    redact.cpp
    registry.hpp registry.cpp
    rotation.hpp rotation.cpp
    ${declarations} "${CMAKE_CURRENT_BINARY_DIR}/declarations.cpp"
  DEPENDS config_spec consumer_common store_sql
  PRIVATE_DEPENDS base values publisher_file postrider_dep_fmt)

postrider_optional_adapters(registry ${stores} ${destinations} rds)

set(backends "")
set(definitions "")

foreach(name source IN ZIP_LISTS stores store_sources)
  if(TARGET postrider_store_${name})
    postrider_adapter(registry_${name} store_${name} SOURCES ${source} PRIVATE_DEPENDS registry)
    string(TOUPPER ${name} upper)
    list(APPEND backends registry_${name})
    list(APPEND definitions POSTRIDER_REGISTRY_${upper}=1)
  endif()
endforeach()

foreach(name declaration IN ZIP_LISTS destinations declarations)
  # Files need no client library, so the registry always has them.
  if(name STREQUAL "file" OR NOT TARGET postrider_publisher_${name})
    continue()
  endif()
  string(TOUPPER ${name} upper)
  list(FIND destinations ${name} position)
  configure_file(linked_destination.cpp.in linked_${name}.cpp @ONLY)
  set(consumer "")
  if(TARGET postrider_consumer_${name})
    set(consumer consumer_${name} consumer_common)
  endif()
  postrider_adapter(registry_${name} publisher_${name}
    SOURCES "${CMAKE_CURRENT_BINARY_DIR}/linked_${name}.cpp"
    PRIVATE_DEPENDS registry ${consumer} postrider_dep_fmt)
  list(APPEND backends registry_${name})
  list(APPEND definitions POSTRIDER_BUILT_${upper}=1)
endforeach()

if(TARGET postrider_broker_aws)
  postrider_adapter(registry_rds broker_aws SOURCES rds_tokens.cpp PRIVATE_DEPENDS registry postrider_dep_fmt)
  list(APPEND backends registry_rds)
endif()

# Only the program runs handlers in other processes. It has every backend of the build.
if(NOT POSTRIDER_BUILD_PROGRAM)
  return()
endif()
if(TARGET postrider_runner_http)
  list(APPEND backends runner_http)
  list(APPEND definitions POSTRIDER_REGISTRY_HTTP=1)
endif()
postrider_library(registry_all
  OPTIMIZE -Og
  SOURCES client_versions.cpp runners.hpp runners.cpp
  DEPENDS registry runner_stdio
  PRIVATE_DEPENDS ${backends} runner_exec postrider_dep_fmt)
target_compile_definitions(postrider_registry_all PRIVATE ${definitions} POSTRIDER_REGISTRY_EXEC=1)
