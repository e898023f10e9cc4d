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
  LIBRARIES store_postgres)
postrider_component(mariadb
  DESCRIPTION "Postrider on MariaDB: store, outbox, inbox"
  LIBRARIES store_mariadb)

# A destination declares its component in its own folder.
file(GLOB destination_components CONFIGURE_DEPENDS
     "${PROJECT_SOURCE_DIR}/src/connectors/*/component.cmake")
foreach(declaration IN LISTS destination_components)
  include("${declaration}")
endforeach()

postrider_component(thread_runner
  DESCRIPTION "Jobs in threads of the application"
  LIBRARIES runner_thread)

# HTTP jobs use the client of webhooks, and so are left out where libcurl is missing.
set(http_jobs "")
set(http_client "")
if(TARGET postrider_runner_http)
  set(http_jobs runner_http)
  set(http_client http)
endif()
postrider_component(runners
  DESCRIPTION "Jobs in threads, child processes, commands of any language, and as HTTP requests"
  LIBRARIES ${http_jobs} runner_exec runner_stdio runner_process runner_common
  REQUIRES thread_runner ${http_client})

# The installed package loads the components of REQUIRES in their order, and not what these require.
get_property(built GLOBAL PROPERTY POSTRIDER_BUILT_COMPONENTS)
list(REMOVE_ITEM built outbox)
set(below_app relay thread_runner file)
postrider_component(app_core
  DESCRIPTION "The App without a database or a broker; link app_BACKEND for each of these"
  LIBRARIES application runtime store_adoption observe config registry config_spec
  REQUIRES ${below_app})

set(everything ${below_app} app_core)
foreach(component IN LISTS built)
  get_target_property(required postrider_component_${component} POSTRIDER_REQUIRES)
  get_target_property(libraries postrider_component_${component} POSTRIDER_LIBRARIES)
  list(APPEND everything ${required} ${component})
  set(adapters "")
  foreach(library IN LISTS libraries)
    get_property(more TARGET postrider_${library} PROPERTY POSTRIDER_ADAPTERS)
    list(APPEND adapters ${more})
  endforeach()
  if(adapters)
    postrider_component(app_${component}
      DESCRIPTION "The App with the backend ${component}"
      LIBRARIES ${adapters}
      REQUIRES ${below_app} app_core ${required} ${component})
    list(APPEND everything app_${component})
  endif()
endforeach()
list(REMOVE_DUPLICATES everything)
if(TARGET postrider_application)
  postrider_component(app
    DESCRIPTION "One object that runs the relay, jobs, the inbox and sagas, with every backend"
    REQUIRES ${everything})
else()
  set_property(GLOBAL APPEND PROPERTY POSTRIDER_KNOWN_COMPONENTS app)
endif()

postrider_component(memory
  DESCRIPTION "Postrider's destination in memory, for tests of applications"
  LIBRARIES publisher_memory)

if(POSTRIDER_INSTALL)
  postrider_install_package()
endif()
if(POSTRIDER_INSTALL AND PROJECT_IS_TOP_LEVEL AND TARGET postrider)
  add_subdirectory(debian)
  add_subdirectory(bundle)
endif()
