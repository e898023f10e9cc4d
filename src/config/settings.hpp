#pragma once
/// \file
/// Everything that postrider.toml can say, as values. The keys are listed in keys.cpp.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/broker/kafka.hpp>
#include <postrider/connection_pool.hpp>
#include <postrider/consumer/amqp.hpp>
#include <postrider/observer.hpp>
#include <postrider/receiver_values.hpp>
#include <postrider/relay_values.hpp>
#include <postrider/route.hpp>
#include <postrider/schedule.hpp>
#include <postrider/schema.hpp>
#include <postrider/worker_values.hpp>

#include "config/spec/key_spec.hpp"
#include "values/event_source.hpp"

namespace postrider::config {

enum class LogFormat : std::uint8_t {
  automatic,  ///< text on a terminal, JSON elsewhere
  json,
  text,
};

[[nodiscard]] std::string_view to_string(LogFormat format) noexcept;
[[nodiscard]] std::optional<LogFormat> parse_log_format(std::string_view text) noexcept;
[[nodiscard]] std::optional<Severity> parse_severity(std::string_view text) noexcept;

/// The program's publishers all handle runs, so it pipelines by default. The library does not.
[[nodiscard]] inline Route default_route() {
  Route route;
  route.pipeline = true;
  return route;
}

struct Key;

/// A value that names a file or is read from files, so that it can change while a daemon runs.
struct FileValue {
  const Key* key = nullptr;
  std::vector<std::string> paths;
  std::function<Result<Checked>()> read;  ///< gives the value as it is now
};

struct RouteSettings {
  /// `destination` may hold a secret; show it through `registry::redacted` only.
  Route route = default_route();
  JobPolicy job;                      ///< becomes the route's own when it names a job
  KeyValues destination_values = {};  ///< what tables such as [routes.http] set; may hold secrets
  /// The destination without what references have put into its path. It may hold a password.
  std::string masked_destination = {};
  bool keep_excerpts = false;
  std::vector<FileValue> file_values = {};  ///< see secret_files.hpp
};

struct ScheduleSettings {
  Schedule schedule;
  std::string aggregate;  ///< TYPE/ID, as `emit` reads it; `schedule` has it taken apart
};

/// The dashboard and the admin API.
struct AdminSettings {
  std::string listen = "auto";  ///< "auto", "off" or ADDRESS:PORT
  std::vector<std::string> hosts;
  std::vector<std::string> tokens;  ///< NAME:ROLE:SHA256[:EXPIRY]
  std::string certificate_file;
  std::string key_file;
  bool viewers_search_headers = false;
};

/// Metrics and health checks.
struct MetricsSettings {
  std::string listen = "off";
  std::string worker_listen = "off";
  milliseconds sample_interval{5000};
  milliseconds stall_after{30'000};
  bool anonymous = false;  ///< /metrics needs no token, even beyond loopback
  friend bool operator==(const MetricsSettings&, const MetricsSettings&) = default;
};

/// An HTTP endpoint that alerts or spans are sent to.
struct CollectorSettings {
  std::string url;  ///< may hold a secret; empty: there is none
  std::vector<std::string> headers;
  std::string ca_file;
};

struct AlertSettings {
  CollectorSettings hook;
  std::optional<std::size_t> backlog_warning;
  std::optional<std::size_t> backlog_critical;
  milliseconds max_unrouted_age = std::chrono::minutes(5);
  milliseconds max_due_age = std::chrono::minutes(15);
  milliseconds max_blocked_age = std::chrono::minutes(15);
  milliseconds max_unattended_age = std::chrono::minutes(1);  ///< A minute covers a restart.
  milliseconds max_down_age{0};
  milliseconds max_lock_wait = std::chrono::seconds(30);
  std::size_t max_failed = 0;
  std::size_t max_overdue = 0;
  std::size_t max_stuck_sagas = 0;
};

struct TracingSettings {
  CollectorSettings collector;
  std::string service_name = "postrider";
  bool all_events = false;
};

/// Options of `worker --http`.
struct WorkerHttpSettings {
  std::vector<std::string> headers;  ///< "Name: value"; may hold secrets
  std::string ca_file;
  milliseconds connect_timeout{10'000};
  milliseconds timeout{0};  ///< zero: the job's own timeout
};

/// Options of `postrider receive`.
struct ReceiveSettings {
  /// The name under which everything is stored, which is `renamed_from` if that is set.
  std::string consumer;
  std::string given_consumer;  ///< the value of the key `consumer`
  std::string renamed_from;
  std::string source = "default";
  std::string from;  ///< URL; may hold a secret
  std::string queue;
  std::string group;               ///< empty: `consumer`
  milliseconds takeover_after{0};  ///< zero: the consumer's default
  std::string ca_file;
  std::string certificate_file;
  std::string key_file;
  std::string nats_credentials_file;
  KafkaCluster kafka;  ///< without the URL and the files
  std::string listen;
  std::vector<std::string> webhook_secrets;
  std::optional<std::size_t> concurrency;
  milliseconds timeout{600'000};
  std::vector<milliseconds> retry_delays = ReceiverOptions().retry_delays;
  bool halt_on_failure = true;
  bool ordered = true;
  MessageLayout layout;
  std::string inbox_queue;                      ///< empty: named after the broker and `queue`
  std::vector<std::string> share_transactions;  ///< types of messages, or "*"
  std::size_t prefetch = ReceiverOptions().prefetch;
  std::size_t prefetch_bytes = ReceiverOptions().prefetch_bytes;
};

struct SecuritySettings {
  bool strict = false;
  bool core_dumps = false;
  std::vector<std::string> pass_env;
  std::string role_prefix = "postrider_";
};

/// See stores.hpp.
struct StoresSettings {
  std::vector<std::string> names;
  std::vector<std::string> urls;  ///< NAME=URL, with the references still in it; may hold secrets
  std::string query;
  std::string query_url;  ///< may hold a secret
  milliseconds query_interval{10'000};
  bool allow_empty = false;
};

struct Settings {
  std::string store;       ///< URL; may hold a secret
  std::string store_name;  ///< empty unless these are the settings of one store among many
  StoresSettings stores;
  SchemaNames names;
  PoolOptions pool;
  RelayOptions relay;
  ReadOptions read = {EventSource::automatic};
  std::optional<std::size_t> max_passes;
  milliseconds redelivery_horizon{0};  ///< no younger receipt may be purged; zero: not stated
  /// `queues` are those of `worker_queues`.
  WorkerOptions worker{.queues = {}, .record_interval = milliseconds(20)};
  std::vector<std::string> worker_queues;             ///< "mail", or "mail:3" with a weight
  std::vector<std::string> worker_queue_concurrency;  ///< such as "reports=2"
  AmqpSourceOptions worker_source;  ///< its `url` may hold a secret; empty: there is none
  WorkerHttpSettings worker_http;
  ReceiveSettings receive;
  bool worker_keep_excerpts = false;
  bool worker_housekeeping = true;
  std::vector<RouteSettings> routes;
  std::vector<ScheduleSettings> schedules;
  LogFormat log_format = LogFormat::automatic;
  Severity log_level = Severity::info;
  std::size_t log_burst = 200;
  /// How long a route may be absent before it counts as retired. Zero means forever.
  milliseconds removed_routes{0};
  std::vector<std::string> retired_routes;
  bool replaces_unnamed = false;  ///< It counts only if the key is set.
  std::string archive_file;       ///< empty: events are purged without a copy
  AlertSettings alerts;
  TracingSettings tracing;
  SecuritySettings security;
  AdminSettings admin;
  MetricsSettings metrics;
  std::vector<FileValue> file_values;  ///< of the keys outside routes; see secret_files.hpp
};

}  // namespace postrider::config
