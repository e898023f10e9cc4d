# What an application asks for: `find_package(postrider COMPONENTS sqlite relay)`, or postrider::sqlite
# and postrider::relay of a subdirectory, or the module postrider-sqlite of pkg-config. The folders
# behind a component are our own affair. A component is in the build when its folders are.
postrider_component(outbox
  DESCRIPTION "Events, jobs and receipts in a transaction, and the seams of stores and publishers"
  # Also what several backends share, as a library belongs to one component.
  LIBRARIES client store_sql store_common publisher_common consumer_common consumer_pull
            broker_common values base
  CARRIES publisher_common consumer_common consumer_pull broker_common)
postrider_component(relay
  DESCRIPTION "Relay, worker, receiver and sagas as objects inside an application"
  LIBRARIES saga engine tables service core schedule)

postrider_component(sqlite
  DESCRIPTION "Postrider on SQLite: store, outbox, inbox"
  LIBRARIES store_sqlite)
postrider_component(postgres
  DESCRIPTION "Postrider on PostgreSQL: store, outbox, inbox"
  LIBRARIES store_postgres store_adoption)
postrider_component(mariadb
  DESCRIPTION "Postrider on MariaDB: store, outbox, inbox"
  LIBRARIES store_mariadb)

# A destination declares its component in its own folder.
file(GLOB destination_components CONFIGURE_DEPENDS
     "${PROJECT_SOURCE_DIR}/src/connectors/*/component.cmake")
foreach(declaration IN LISTS destination_components)
  include("${declaration}")
endforeach()

# HTTP jobs use the client of webhooks, and so are left out where libcurl is missing.
set(http_jobs "")
if(TARGET postrider_runner_http)
  set(http_jobs runner_http REQUIRES http)
endif()
postrider_component(runners
  DESCRIPTION "Jobs in threads, child processes, commands of any language, and as HTTP requests"
  LIBRARIES runner_exec runner_stdio runner_process runner_thread runner_common ${http_jobs})

# A configuration may name any backend, so this stands on all components above.
get_property(built GLOBAL PROPERTY POSTRIDER_BUILT_COMPONENTS)
set(backends "")
foreach(component IN LISTS built)
  get_target_property(required postrider_component_${component} POSTRIDER_REQUIRES)
  list(APPEND backends ${required} ${component})  # The installed package loads them in this order.
endforeach()
list(REMOVE_DUPLICATES backends)
list(REMOVE_ITEM backends outbox)
set(adoption "")
if(NOT TARGET postrider_store_postgres)
  set(adoption store_adoption)
endif()
postrider_component(app
  DESCRIPTION "One object that runs the relay, jobs, the inbox and sagas, with its configuration"
  LIBRARIES application runtime observe config registry config_spec ${adoption}
  REQUIRES ${backends})

postrider_component(memory
  DESCRIPTION "Postrider's store and destination in memory, for tests of applications"
  LIBRARIES store_memory publisher_memory)

if(POSTRIDER_INSTALL)
  postrider_install_package()
endif()
if(POSTRIDER_INSTALL AND PROJECT_IS_TOP_LEVEL AND TARGET postrider)
  add_subdirectory(debian)
  add_subdirectory(bundle)
endif()
