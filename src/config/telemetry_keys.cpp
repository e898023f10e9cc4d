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
