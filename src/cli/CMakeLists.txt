# The command line.
postrider_library(cli
  OPTIMIZE -Og
  SOURCES
    admin_commands.cpp
    adopt.hpp adopt.cpp
    adopted_rows.hpp adopted_rows.cpp
    pooler_warning.hpp pooler_warning.cpp
    admin_site.hpp admin_site.cpp
    api_call.hpp api_call.cpp
    api_endpoints.hpp api_endpoints.cpp
    api_views.hpp api_views.cpp
    attempt.cpp
    attempt_socket.hpp attempt_socket.cpp
    audit.cpp
    backlog_watch.hpp backlog_watch.cpp
    check.cpp
    command_line.hpp command_line.cpp
    command_parts.hpp command_parts.cpp
    command_tree.hpp command_tree.cpp
    commands.hpp
    completion.cpp
    config.cpp
    config_findings.hpp config_findings.cpp
    console.hpp console.cpp
    daemon.hpp daemon.cpp
    dead.cpp
    deliveries.cpp
    delivery_view.hpp delivery_view.cpp
    destinations.hpp destinations.cpp
    doctor.cpp
    emit.cpp
    erase.cpp
    event_commands.cpp
    event_record.hpp event_record.cpp
    event_view.hpp event_view.cpp
    events.cpp
    events_excerpts.cpp
    excerpt_recorder.hpp excerpt_recorder.cpp
    exit_code.hpp exit_code.cpp
    fair_turns.hpp
    finding_view.hpp finding_view.cpp
    given.hpp given.cpp
    given_event.hpp given_event.cpp
    handler_choice.hpp handler_choice.cpp
    hardening.hpp hardening.cpp
    inbox.cpp
    inbox_commands.cpp
    incident_view.hpp incident_view.cpp
    init.cpp
    inspection.hpp inspection.cpp
    insert_mode.cpp
    job.cpp
    job_commands.cpp
    job_detail_view.cpp
    job_view.hpp job_view.cpp
    json_text.hpp json_text.cpp
    migrate.cpp
    monitor.hpp monitor.cpp
    options.hpp
    purge.cpp purger.hpp
    queue.cpp
    receive.cpp
    relay.cpp
    relay_backlog.hpp relay_backlog.cpp
    relay_summary.hpp relay_summary.cpp
    replay.hpp replay.cpp
    replay_commands.cpp
    replay_options.hpp
    replay_view.hpp replay_view.cpp
    route.cpp
    route_probe.hpp route_probe.cpp
    route_testing.cpp
    route_testing_commands.cpp
    saga.hpp saga.cpp
    saga_commands.cpp
    saga_flow.cpp
    saga_options.hpp
    saga_view.hpp saga_view.cpp
    schedule.cpp
    schedule_commands.cpp
    schedule_view.hpp schedule_view.cpp
    serve.cpp
    session.hpp session.cpp
    simulate.cpp
    source.cpp
    source_commands.cpp
    status.cpp
    status_view.hpp status_view.cpp
    stop_signals.hpp stop_signals.cpp
    table.hpp table.cpp
    target.cpp
    telemetry.hpp telemetry.cpp
    time_window.hpp time_window.cpp
    token.cpp
    top.cpp
    verify.cpp
    verify_commands.cpp
    verify_report.hpp verify_report.cpp
    version.cpp
    worker.cpp
    worker_list.cpp
  DEPENDS admin config inspect observe registry
  PRIVATE_DEPENDS
    checker simulation verify
    base values engine receive maintenance replay saga
    postrider_dep_cli11 postrider_dep_fmt postrider_dep_json Threads::Threads)
target_compile_definitions(postrider_cli PRIVATE "POSTRIDER_VERSION=\"${PROJECT_VERSION}\"")

postrider_executable(postrider SOURCES main.cpp)
# The linker keeps the first copy of each template, so the fully optimised copies come first.
foreach(library IN ITEMS core engine values base store_common store_postgres store_mariadb
                         store_sqlite store_sql publisher_common)
  if(TARGET postrider_${library})
    target_link_libraries(postrider PRIVATE $<TARGET_OBJECTS:postrider_${library}>)
  endif()
endforeach()
target_link_libraries(postrider PRIVATE postrider::cli)

# Writes the man pages and docs/reference. It is not installed.
add_executable(postrider-manual manual_main.cpp)
postrider_compile_flags(postrider-manual)
postrider_optimize_less(postrider-manual -Og)
target_link_libraries(postrider-manual PRIVATE postrider::cli postrider_dep_fmt)
target_compile_definitions(postrider-manual PRIVATE "POSTRIDER_VERSION=\"${PROJECT_VERSION}\"")
