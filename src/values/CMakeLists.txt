# What the public value headers promise: events, routes, deliveries, outcomes, notices.
postrider_library(values
  SOURCES
    attempt.cpp
    backlog_store.hpp backlog_store.cpp
    cause.hpp
    content_hash.cpp
    content_type_attribute.hpp
    delivery.cpp
    diagnosis.cpp seconds_text.hpp
    row_id_header.hpp
    error_text.cpp
    event.cpp
    event_source.hpp event_source.cpp
    event_line.hpp event_line.cpp
    event_bytes.hpp
    event_template.hpp event_template.cpp
    field_deny_list.cpp
    handler_receipts.hpp
    handlers.cpp
    host_finding.hpp
    id_time.hpp
    idempotency_key.cpp
    inbox_lookup.hpp
    inbox_message.cpp
    inbox_source.hpp
    job.cpp
    job_check.hpp job_check.cpp
    job_expiry.hpp
    job_hooks.hpp job_hooks.cpp
    job_operations.cpp
    job_replacing.hpp
    json_check.hpp json_check.cpp
    json_codec.cpp
    listing.cpp
    message_decoding.hpp message_decoding.cpp
    message_format.cpp
    message_origin.hpp
    name_check.cpp
    notice.cpp
    outcome.cpp
    parse_word.hpp
    owed_deliveries.hpp
    pass_report.cpp
    range_check.hpp range_check.cpp
    receiver_values.cpp
    relay_options.cpp
    rename_check.hpp rename_check.cpp
    retention.cpp
    route.cpp
    saga.cpp
    saga_json.hpp saga_json.cpp
    saga_reply.hpp
    schedule.cpp
    server_full.hpp
    stderr_observer.cpp
    place.hpp place.cpp
    registry_codec.hpp registry_codec.cpp
    route_registry.hpp transfer.hpp
    sql_call.hpp
    stored_routes.hpp stored_routes.cpp
    forwarding_job_store.hpp
    reservations.hpp reservations.cpp
    subscriber.hpp subscriber.cpp
    target_state.cpp
    trace_scope.cpp
    unplanned_end.hpp
    type_pattern.hpp
    typed_event.cpp
    webhook.cpp
    task_bytes.hpp
    worker_options.cpp
    handler_faults.hpp handler_faults.cpp
  DEPENDS base postrider_dep_json
  PRIVATE_DEPENDS postrider_dep_fmt)
