#include "config/keys.hpp"

#include <algorithm>
#include <string_view>

#include <fmt/format.h>

#include "config/key_builders.hpp"
#include "registry/registry.hpp"

namespace postrider::config {
namespace {

using namespace builders;

std::vector<Key> top_keys() {
  return {
      expanding(required(
          key({"", "store", "The URL of the database. DATABASE_URL is used when it is not set."},
              K::text, 1, 4096, MEMBER(settings->store)))),
      identifier(
          key({"", "schema",
               "The PostgreSQL schema of the tables. It cannot change after the first migration."},
              K::text, 1, 63, MEMBER(settings->names.schema))),
      identifier(key({"", "prefix",
                      "A prefix for all table names. It cannot change after the first migration."},
                     K::text, 1, 20, MEMBER(settings->names.prefix))),
      key({"", "store_name", "Chooses one of the [stores], as --store NAME does."}, K::text, 1, 63,
          MEMBER(settings->store_name)),
  };
}

std::vector<Key> relay_keys() {
  const auto relay = [](std::string name, std::string purpose) {
    return Head{"relay", std::move(name), std::move(purpose)};
  };
  return {
      key(relay("name", "A name that identifies this process in logs and status output."), K::text,
          1, 64, MEMBER(settings->relay.name)),
      key(relay("batch", "The maximum number of events that one query reads."), K::integer, 1,
          10'000, MEMBER(settings->relay.batch)),
      key(relay("batch_bytes", "The maximum size in bytes of all events read ahead."), K::integer,
          1 << 10, 1 << 30, MEMBER(settings->relay.batch_bytes)),
      key(relay("sleep", "How long an idle relay waits before it polls again."), K::duration, 1,
          hour, MEMBER(settings->relay.sleep)),
      key(relay("lease_time",
                "How long a relay keeps its partitions after its last lease renewal."),
          K::duration, 200 * ms, 10 * minute, MEMBER(settings->relay.lease_time)),
      key(relay("lease_renewal",
                "How often leases are renewed. It must be at most a third of lease_time."),
          K::duration, 50 * ms, 200 * second, MEMBER(settings->relay.lease_renewal)),
      key(relay("settle_timeout",
                "How long to wait for a slow route before the other routes' results are "
                "committed."),
          K::duration, 1, 10 * minute, MEMBER(settings->relay.settle_patience)),
      key(relay("probe_min",
                "The initial backoff before an unavailable destination is tried again."),
          K::duration, 1, hour, MEMBER(settings->relay.probe_least)),
      key(relay("probe_max",
                "The maximum backoff for an unavailable destination. The backoff doubles up to "
                "this value."),
          K::duration, 1, hour, MEMBER(settings->relay.probe_most)),
      key(relay("drain_timeout", "How long a shutdown waits for messages that are in flight."),
          K::duration, 0, hour, MEMBER(settings->relay.drain_timeout)),
      key(relay("store_timeout", "The timeout of one database call."), K::duration, 100 * ms,
          10 * minute, MEMBER(settings->relay.store_timeout)),
      choice(relay("unrouted", "What happens to an event that matches no route."),
             std::vector{Unrouted::hold, Unrouted::discard, Unrouted::fail}, parse_unrouted,
             MEMBER(settings->relay.unrouted)),
      key(relay("retired_routes",
                "Routes to forget once no process has them. The events that came after their last "
                "process are dropped."),
          K::texts, 0, 1000, MEMBER(settings->retired_routes)),
      key(relay("max_passes",
                "The maximum number of passes of `relay --drain`. By default there is no limit."),
          K::integer, 1, 1'000'000, MEMBER(settings->max_passes)),
  };
}

std::vector<Key> worker_keys() {
  const auto worker = [](std::string name, std::string purpose) {
    return Head{"worker", std::move(name), std::move(purpose)};
  };
  return {
      key(worker("name", "A name that identifies this process in logs and status output."), K::text,
          1, 64, MEMBER(settings->worker.name)),
      key(worker("queues",
                 "The queues to serve. A weight, as in \"mail:3\", gives a queue a larger share of "
                 "the concurrency."),
          K::texts, 1, 100, MEMBER(settings->worker_queues)),
      key(worker("queue_concurrency",
                 "The most jobs of a queue that one worker runs at once, as in \"reports=2\". A "
                 "worker ignores the queues that it does not serve."),
          K::texts, 1, 100, MEMBER(settings->worker_queue_concurrency)),
      expanding(key(worker("from", "The URL of a broker from which the worker also receives jobs."),
                    K::text, 1, 4096, MEMBER(settings->worker_source.url))),
      key(worker("from_queue", "The broker's queue. It is required with `from`."), K::text, 1, 255,
          MEMBER(settings->worker_source.queue)),
      key(worker("from_ca_file",
                 "A file of CA certificates for TLS. By default the system's CAs are trusted."),
          K::text, 1, 4096, MEMBER(settings->worker_source.ca_file)),
      key(worker("from_certificate_file", "The client certificate for TLS."), K::text, 1, 4096,
          MEMBER(settings->worker_source.certificate_file)),
      key(worker("from_key_file", "The private key of the client certificate."), K::text, 1, 4096,
          MEMBER(settings->worker_source.key_file)),
      secret(key(worker("http_headers",
                        "With --http, headers for every request, each as \"Name: value\"."),
                 K::texts, 1, 32, MEMBER(settings->worker_http.headers))),
      key(worker("http_ca_file",
                 "With --http, a file of CA certificates for TLS. By default the system's CAs are "
                 "trusted."),
          K::text, 1, 4096, MEMBER(settings->worker_http.ca_file)),
      key(worker("http_connect_timeout",
                 "With --http, the timeout for the DNS lookup, the connection and the TLS "
                 "handshake together."),
          K::duration, 1, 5 * minute, MEMBER(settings->worker_http.connect_timeout)),
      key(worker("http_timeout",
                 "With --http, the timeout for the response. 0s means the job's timeout."),
          K::duration, 0, 7 * day, MEMBER(settings->worker_http.timeout)),
      key(worker("keep_errors",
                 "Whether a worker or a receiver stores the message and the stack trace of a "
                 "failure for operators."),
          K::boolean, 0, 0, MEMBER(settings->worker.keep_errors)),
      key(worker("keep_excerpts",
                 "Whether 4 KiB of a failed attempt's output (--exec) or response (--http) are "
                 "stored for `events excerpts`."),
          K::boolean, 0, 0, MEMBER(settings->worker_keep_excerpts)),
      key(worker("housekeeping",
                 "Whether a worker or a receiver fires schedules and, while no relay is active, "
                 "recovers the jobs of crashed workers and applies retention."),
          K::boolean, 0, 0, MEMBER(settings->worker_housekeeping)),
      key(worker(
              "concurrency",
              "The maximum number of jobs that run at the same time. If it is not set, a --stdio "
              "handler chooses, and a worker with --http goes up to 50 while jobs are quick."),
          K::integer, 1, 1000, MEMBER(settings->worker.concurrency)),
      key(worker("heartbeat", "How often a worker records a heartbeat."), K::duration, 50 * ms,
          10 * minute, MEMBER(settings->worker.heartbeat)),
      key(worker("dead_after",
                 "A worker without a heartbeat for this long counts as crashed. Use at least four "
                 "heartbeat intervals. If processes differ, the longest applies."),
          K::duration, 200 * ms, hour, MEMBER(settings->worker.dead_after)),
      key(worker("poll", "The maximum interval between two polls of the queues."), K::duration, 1,
          hour, MEMBER(settings->worker.poll)),
      key(worker("grace",
                 "How long a shutdown waits for running jobs before it asks them to stop."),
          K::duration, 0, day, MEMBER(settings->worker.grace)),
      key(worker("hard_grace", "How long a shutdown then waits before it kills them."), K::duration,
          0, hour, MEMBER(settings->worker.hard_grace)),
      key(worker("kill_grace",
                 "How long a job that has timed out may take to stop before it is killed."),
          K::duration, 0, hour, MEMBER(settings->worker.kill_grace)),
      key(worker("ageing",
                 "A waiting job gains one level of priority each time this interval passes. 0s "
                 "turns this off."),
          K::duration, 0, 7 * day, MEMBER(settings->worker.ageing)),
      key(worker("record_interval",
                 "How long a lightly loaded worker collects successful jobs, to record them in one "
                 "transaction."),
          K::duration, 0, second, MEMBER(settings->worker.record_interval)),
  };
}

std::vector<Key> retention_keys() {
  const auto kept = [](std::string name, std::string purpose, auto member) {
    return retention(key({"retention", std::move(name), std::move(purpose)}, K::duration,
                         Retention::least.count(), Retention::most.count(), member));
  };
  return {
      kept("events", "How long an event is kept after its last delivery has finished.",
           MEMBER(settings->relay.retention.events)),
      kept("keys", "How long an idempotency key is remembered.",
           MEMBER(settings->relay.retention.keys)),
      kept("receipts",
           "How long the inbox remembers a processed message. It must be longer than a duplicate "
           "can take to arrive.",
           MEMBER(settings->relay.retention.receipts)),
      kept("redelivery_horizon",
           "The longest time that a duplicate can take to arrive. Younger receipts are never "
           "purged.",
           MEMBER(settings->redelivery_horizon)),
      kept("workers", "How long a stopped or crashed worker stays in the list of workers.",
           MEMBER(settings->relay.retention.workers)),
      kept("removed_routes",
           "How long a route may be without a process before it counts as one of "
           "`relay.retired_routes`.",
           MEMBER(settings->removed_routes)),
      key({"retention", "archive_file",
           "A file to which events are appended before they are deleted."},
          K::text, 1, 4096, MEMBER(settings->archive_file)),
  };
}

std::vector<Key> log_keys() {
  return {
      choice({"log", "format", "The log format. auto means text on a terminal and JSON elsewhere."},
             std::vector{LogFormat::automatic, LogFormat::json, LogFormat::text}, parse_log_format,
             MEMBER(settings->log_format)),
      choice({"log", "level", "The minimum severity that is logged."},
             std::vector{Severity::debug, Severity::info, Severity::warning, Severity::error},
             parse_severity, MEMBER(settings->log_level)),
      key({"log", "burst",
           "The maximum number of warnings or errors of one kind and route that are logged in 10 "
           "seconds. 0 means no limit."},
          K::integer, 0, 1'000'000, MEMBER(settings->log_burst)),
  };
}

std::vector<Key> daemon_keys() {
  return {
      key({"admin", "listen",
           "The address of the dashboard, API, metrics and health checks: ADDRESS:PORT, off, or "
           "auto (127.0.0.1:7678 if it is free)."},
          K::text, 1, 64, MEMBER(settings->admin.listen)),
      key({"admin", "hosts",
           "The host names that requests may use, in addition to localhost and IP addresses."},
          K::texts, 1, 100, MEMBER(settings->admin.hosts)),
      key({"admin", "tokens",
           "Hashed tokens, as `postrider token` prints them. Without any, only health checks and "
           "metrics are served."},
          K::texts, 1, 100, MEMBER(settings->admin.tokens)),
      key({"admin", "viewers_search_headers",
           "Whether viewers can find events by a header's value, and so confirm a guessed value."},
          K::boolean, 0, 0, MEMBER(settings->admin.viewers_search_headers)),
      key({"admin", "certificate_file",
           "The server's certificate chain in PEM format. Setting it turns TLS on."},
          K::text, 1, 4096, MEMBER(settings->admin.certificate_file)),
      key({"admin", "key_file", "The private key of that certificate, in PEM format."}, K::text, 1,
          4096, MEMBER(settings->admin.key_file)),
      key({"metrics", "listen", "A second address that serves only metrics and health checks."},
          K::text, 1, 64, MEMBER(settings->metrics.listen)),
      key({"metrics", "worker_listen",
           "The address on which `postrider worker` serves metrics and health checks."},
          K::text, 1, 64, MEMBER(settings->metrics.worker_listen)),
      key({"metrics", "anonymous",
           "Serves metrics without a token, even on an address other than loopback."},
          K::boolean, 0, 0, MEMBER(settings->metrics.anonymous)),
      key({"metrics", "sample_interval",
           "The minimum interval between two measurements of the backlog."},
          K::duration, 100 * ms, minute, MEMBER(settings->metrics.sample_interval)),
      key({"metrics", "stall_after",
           "A process is reported as unhealthy when its next database call is overdue by this "
           "long."},
          K::duration, second, hour, MEMBER(settings->metrics.stall_after)),
  };
}

std::vector<Key> schedule_keys() {
  const auto schedules = [](std::string name, std::string purpose) {
    return Head{"schedules", std::move(name), std::move(purpose)};
  };
  return {
      required(
          key(schedules("name", "The name that is used in the database, in logs and in commands."),
              K::text, 1, 64, MEMBER(schedule->schedule.name))),
      required(key(schedules("cron",
                             "A cron expression with five fields, or @hourly, @daily, @weekly, "
                             "@monthly or @yearly."),
                   K::text, 1, 256, MEMBER(schedule->schedule.cron))),
      key(schedules("time_zone", "The time zone of the cron expression, such as Europe/Berlin."),
          K::text, 1, 64, MEMBER(schedule->schedule.time_zone)),
      required(key(schedules("type", "The type of the event that is written."), K::text, 1, 255,
                   MEMBER(schedule->schedule.type))),
      key(schedules("aggregate", "The aggregate of the event, as TYPE/ID."), K::text, 3, 511,
          MEMBER(schedule->aggregate)),
      key(schedules("payload", "The payload of the event, as JSON."), K::text, 1, 1 << 16,
          MEMBER(schedule->schedule.payload)),
      choice(
          schedules(
              "missed",
              "Which runs are caught up after no relay was running: none, the latest one, or all."),
          std::vector{Missed::skip, Missed::one, Missed::all}, parse_missed,
          MEMBER(schedule->schedule.missed)),
      key(schedules("max_missed",
                    "With missed = \"all\", the maximum number of runs that are caught up. The "
                    "latest ones are chosen."),
          K::integer, 1, Schedule::greatest_most_missed, MEMBER(schedule->schedule.most_missed)),
  };
}

std::vector<Key> route_keys() {
  const auto routes = [](std::string name, std::string purpose) {
    return Head{"routes", std::move(name), std::move(purpose)};
  };
  return {
      required(
          key(routes("name", "The name that is used in the database, in logs and in commands."),
              K::text, 1, 64, MEMBER(route->route.name))),
      key(routes("renamed_from",
                 "The route's former name, whose backlog, dead letters and pause it takes over."),
          K::text, 1, 64, MEMBER(route->route.renamed_from)),
      key(routes("events",
                 "The event types of this route: an exact type, a prefix such as order.*, or * for "
                 "all."),
          K::texts, 1, 1000, MEMBER(route->route.events)),
      key(routes("aggregate_types",
                 "If given, the route takes only events with one of these aggregate types."),
          K::texts, 0, 1000, MEMBER(route->route.aggregate_types)),
      key(routes("match_headers",
                 "Conditions on event headers, as NAME=VALUE or NAME=*. An event must meet one "
                 "condition for each name."),
          K::texts, 0, 1000, MEMBER(route->route.match_headers)),
      expanding(key(
          routes("to", "The URL of the destination. It is required unless the route has a job."),
          K::text, 1, 4096, MEMBER(route->route.destination))),
      choice(routes("order",
                    "Which events are delivered in order: those of one aggregate, all, or none. A "
                    "job route cannot order all, and its serial_key takes the place of this."),
             std::vector{Order::aggregate, Order::global, Order::none}, parse_order,
             MEMBER(route->route.order)),
      key(routes("retry_delays",
                 "The delay before each retry. [] means no retries. A job route has the longer "
                 "default of receive.retry_delays."),
          K::durations, 0, static_cast<std::int64_t>(Route::most_retry_delays),
          MEMBER(route->route.retry_delays)),
      key(routes("timeout",
                 "The timeout of one attempt. The maximum is 1h. For a job route, the default is "
                 "10m and the maximum 7d."),
          K::duration, 100 * ms, 7 * day, MEMBER(route->route.timeout)),
      choice(routes("on_failed",
                    "What happens after a dead letter: later events of its aggregate wait (halt) "
                    "or continue (skip), or the whole route stops. A job route cannot stop, and "
                    "skips if its jobs have no order."),
             std::vector{OnFailed::halt, OnFailed::skip, OnFailed::stop}, parse_on_failed,
             MEMBER(route->route.on_failed)),
      publish_only(choice(
          routes("on_unknown", "What happens when it is unknown whether a message has arrived."),
          std::vector{OnUnknown::retry, OnUnknown::retry_once, OnUnknown::hold,
                      OnUnknown::assume_sent},
          parse_on_unknown, MEMBER(route->route.on_unknown))),
      publish_only(choice(
          routes("record",
                 "Which deliveries are stored: only unfinished and failed ones (open), or all."),
          std::vector{Record::open, Record::all}, parse_record, MEMBER(route->route.record))),
      publish_only(
          key(routes("window",
                     "The maximum number of messages in flight. The default for Kafka is 4000."),
              K::integer, 1, static_cast<std::int64_t>(Route::most_window),
              MEMBER(route->route.window))),
      publish_only(key(routes("keep_excerpts",
                              "Whether the first 4 KiB of the response to a failed attempt are "
                              "stored for `events excerpts`."),
                       K::boolean, 0, 0, MEMBER(route->keep_excerpts))),
      publish_only(key(routes("pipeline",
                              "Whether a busy aggregate's events are sent without waiting for each "
                              "acknowledgement, if the destination still keeps them in order."),
                       K::boolean, 0, 0, MEMBER(route->route.pipeline))),
      key(routes("outage_counts",
                 "Whether attempts during an outage of the destination count as retries."),
          K::boolean, 0, 0, MEMBER(route->route.outage_counts)),
  };
}

template <class Member>
Key hook(std::string name, std::string_view when, Member member) {
  const auto most_bytes = static_cast<std::int64_t>(EventLimits{}.name_bytes);
  return key(Head{"routes", std::move(name),
                  fmt::format("The type of an event that is written {}.", when)},
             K::text, 1, most_bytes, member);
}

std::vector<Key> job_keys() {
  const auto routes = [](std::string name, std::string purpose) {
    return Head{"routes", std::move(name), std::move(purpose)};
  };
  std::vector<Key> keys = {
      key(routes("queue", "The queue in which the jobs wait. It is required with `job`."), K::text,
          1, 64, MEMBER(route->job.queue)),
      choice(routes("on_worker_death",
                    "What happens to a job whose handler has crashed. If the whole worker has "
                    "vanished, the job is retried, unless you write fail."),
             std::vector{OnWorkerDeath::fail, OnWorkerDeath::retry}, parse_on_worker_death,
             MEMBER(route->job.on_worker_death)),
      key(routes("max_deaths",
                 "With on_worker_death = \"retry\", the maximum number of worker crashes after "
                 "which the job is still retried."),
          K::integer, 0, JobPolicy::most_max_deaths, MEMBER(route->job.max_deaths)),
      key(routes("priority", "The priority of the jobs. Lower numbers run first."), K::integer,
          JobPolicy::least_priority, JobPolicy::most_priority, MEMBER(route->job.priority)),
      key(routes("serial_key",
                 "A template for a key. Jobs of one queue with the same key run in order."),
          K::text, 1, static_cast<std::int64_t>(JobPolicy::most_key_bytes),
          MEMBER(route->job.serial_key)),
      key(routes("serial_limit",
                 "How many jobs with the same serial key may run at the same time."),
          K::integer, 1, JobPolicy::most_serial_limit, MEMBER(route->job.serial_limit)),
      key(routes("unique_key",
                 "A template for a key. No job is created while another one with the same key "
                 "waits. A running one gets a successor."),
          K::text, 1, static_cast<std::int64_t>(JobPolicy::most_key_bytes),
          MEMBER(route->job.unique_key)),
      key(routes("fairness_key",
                 "A template for a key, such as the tenant. Keys are served round robin."),
          K::text, 1, static_cast<std::int64_t>(JobPolicy::most_key_bytes),
          MEMBER(route->job.fairness_key)),
      key(routes(
              "expires_after",
              "A job that has not started this long after its event is cancelled. 0s means never."),
          K::duration, 0, 365 * day, MEMBER(route->job.expires_after)),
      key(routes("timeout_limit", "The maximum to which a running job may extend its timeout."),
          K::duration, 100 * ms, 7 * day, MEMBER(route->job.timeout_limit)),
      hook("completed_event", "when the job has completed",
           MEMBER(route->job.hooks.completed_event)),
      hook("retry_event", "when an attempt has failed and will be retried",
           MEMBER(route->job.hooks.retry_event)),
      hook("failed_event", "when the job has failed permanently",
           MEMBER(route->job.hooks.failed_event)),
      hook("death_event", "when the job's worker has crashed",
           MEMBER(route->job.hooks.death_event)),
  };
  std::transform(keys.begin(), keys.end(), keys.begin(), job_only);
  keys.insert(
      keys.begin(),
      key(routes("job",
                 "The name of the job that is created for each event. It selects the handler."),
          K::text, 1, JobPolicy::max_job_name_bytes, MEMBER(route->job.job)));
  return keys;
}

/// The keys that the destinations declare. A route keeps their values for its destination to read.
std::vector<Key> destination_keys() {
  std::vector<Key> keys;
  for (const auto& spec : registry::destination_keys()) {
    Key made{spec, {}};
    made.set = [name = full_name(made)](const Target& target, const Checked& value) {
      target.route->destination_values[name] = value;
    };
    keys.push_back(std::move(made));
  }
  return keys;
}

std::vector<Key> make_keys() {
  std::vector<Key> keys;
  for (auto&& part :
       {top_keys(), relay_keys(), scaling_keys(), worker_keys(), receive_keys(), retention_keys(),
        log_keys(), daemon_keys(), telemetry_keys(), security_keys(), schedule_keys(), route_keys(),
        job_keys(), destination_keys()}) {
    keys.insert(keys.end(), part.begin(), part.end());
  }
  return keys;
}

}  // namespace

std::string_view to_string(LogFormat format) noexcept {
  switch (format) {
    case LogFormat::automatic:
      return "auto";
    case LogFormat::json:
      return "json";
    case LogFormat::text:
      return "text";
  }
  return "auto";
}

std::optional<LogFormat> parse_log_format(std::string_view text) noexcept {
  for (const auto format : {LogFormat::automatic, LogFormat::json, LogFormat::text}) {
    if (to_string(format) == text) return format;
  }
  return std::nullopt;
}

std::optional<Severity> parse_severity(std::string_view text) noexcept {
  for (const auto severity :
       {Severity::debug, Severity::info, Severity::warning, Severity::error}) {
    if (to_string(severity) == text) return severity;
  }
  return std::nullopt;
}

const std::vector<Key>& all_keys() {
  static const auto& keys = *new auto(make_keys());
  return keys;
}

const Key* find_key(std::string_view section, std::string_view name) {
  for (const auto& key : all_keys()) {
    if (key.section == section && key.name == name) return &key;
  }
  return nullptr;
}

bool is_section(std::string_view section) {
  const auto& keys = all_keys();
  return std::any_of(keys.begin(), keys.end(),
                     [&](const Key& key) { return key.section == section; });
}

bool applies(const Key& key, const Route& route) noexcept {
  return key.route_kind == RouteKind::any ||
         (key.route_kind == RouteKind::job) == route.job.has_value();
}

std::string default_text(const Key& key, const Route& route) {
  if (route.job && key.name == "timeout") return shown(JobPolicy::default_timeout);
  if (key.section != "routes") return key.default_value;
  if (route.job && key.name == "on_failed")
    return shown(std::string(to_string(default_on_failed(*route.job))));
  if (route.job && key.name == "retry_delays") return find_key("receive", key.name)->default_value;
  if (route.job && key.name == "order") return shown(std::string(to_string(route.order)));
  const auto defaults = registry::route_defaults(route.destination);
  if (key.name == "timeout") return shown(defaults.timeout);
  if (key.name == "window") return std::to_string(defaults.window);
  if (key.name == "on_failed") return shown(std::string(to_string(defaults.on_failed)));
  if (key.name == "on_unknown") return shown(std::string(to_string(defaults.on_unknown)));
  return key.default_value;
}

}  // namespace postrider::config
