# What the long-running commands share: signals, reload, monitoring, the admin site and handlers.
postrider_library(daemon
  OPTIMIZE -Og
  SOURCES
    admin_site.hpp admin_site.cpp
    attempt_socket.hpp attempt_socket.cpp
    daemon.hpp daemon.cpp
    handler_choice.hpp handler_choice.cpp
    handler_options.hpp handler_options.cpp
    hardening.hpp hardening.cpp
    monitor.hpp monitor.cpp
    secret_files.hpp secret_files.cpp
    start_check.hpp
    stop_signals.hpp stop_signals.cpp
    store_monitor.hpp store_monitor.cpp
    store_supervisor.hpp store_supervisor.cpp
  DEPENDS cli registry_all service
  PRIVATE_DEPENDS base values postrider_dep_fmt postrider_dep_json Threads::Threads)
