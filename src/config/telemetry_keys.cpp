#include "config/key_builders.hpp"

namespace postrider::config::builders {

std::vector<Key> telemetry_keys() {
  constexpr std::int64_t most_backlog = 1'000'000'000'000;
  constexpr auto headers = "Headers for every request, each as Name: value.";
  constexpr auto authorities =
      "A file of CA certificates for TLS. By default the system's CAs are trusted.";
  return {
      secret(key({"alerts", "url",
                  "A URL that receives one POST for each dead letter and each backlog alert."},
                 K::text, 1, 4096, MEMBER(settings->alerts.hook.url))),
      secret(key({"alerts", "headers", headers}, K::texts, 1, 32,
                 MEMBER(settings->alerts.hook.headers))),
      key({"alerts", "ca_file", authorities}, K::text, 1, 4096,
          MEMBER(settings->alerts.hook.ca_file)),
      key({"alerts", "backlog_warning",
           "The number of unrouted events and due deliveries above which a warning is sent."},
          K::integer, 1, most_backlog, MEMBER(settings->alerts.backlog_warning)),
      key({"alerts", "backlog_critical",
           "The number of unrouted events and due deliveries above which a critical alert is "
           "sent."},
          K::integer, 1, most_backlog, MEMBER(settings->alerts.backlog_critical)),
      key({"alerts", "max_unrouted_age",
           "How long an event may stay unrouted before that is a problem."},
          K::duration, 1, 365 * day, MEMBER(settings->alerts.max_unrouted_age)),
      key({"alerts", "max_due_age",
           "How long a delivery, a job or background work may be due before that is a problem."},
          K::duration, 1, 365 * day, MEMBER(settings->alerts.max_due_age)),
      key({"alerts", "max_blocked_age",
           "How long a job may wait behind a failed job of its key before that is a problem."},
          K::duration, 1, 365 * day, MEMBER(settings->alerts.max_blocked_age)),
      key({"alerts", "max_unattended_age",
           "How long work may wait without a relay or a worker before that is a problem."},
          K::duration, 1, 365 * day, MEMBER(settings->alerts.max_unattended_age)),
      key({"alerts", "max_down_age",
           "How long a route may be down or failing before that is a problem."},
          K::duration, 0, 365 * day, MEMBER(settings->alerts.max_down_age)),
      key({"alerts", "max_lock_wait",
           "How long a writer may wait for an aggregate's lock before that is a problem."},
          K::duration, 1, 365 * day, MEMBER(settings->alerts.max_lock_wait)),
      key({"alerts", "max_failed", "The number of dead letters above which they are a problem."},
          K::integer, 0, most_backlog, MEMBER(settings->alerts.max_failed)),
      key({"alerts", "max_overdue",
           "The number of attempts past their deadline above which they are a problem."},
          K::integer, 0, most_backlog, MEMBER(settings->alerts.max_overdue)),
      key({"alerts", "max_stuck_sagas",
           "The number of stuck sagas above which they are a problem."},
          K::integer, 0, most_backlog, MEMBER(settings->alerts.max_stuck_sagas)),
      expanding(key({"tracing", "url", "The OTLP/HTTP endpoint, including its path /v1/traces."},
                    K::text, 1, 4096, MEMBER(settings->tracing.collector.url))),
      secret(key({"tracing", "headers", headers}, K::texts, 1, 32,
                 MEMBER(settings->tracing.collector.headers))),
      key({"tracing", "ca_file", authorities}, K::text, 1, 4096,
          MEMBER(settings->tracing.collector.ca_file)),
      key({"tracing", "service_name", "The resource attribute service.name."}, K::text, 1, 255,
          MEMBER(settings->tracing.service_name)),
      key({"tracing", "all_events", "Also traces events that have no sampled traceparent."},
          K::boolean, 0, 0, MEMBER(settings->tracing.all_events)),
  };
}

}  // namespace postrider::config::builders
