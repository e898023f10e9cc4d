#pragma once
/// \file
/// From URLs to backends: `open_backend` for stores, `find_destination` for publishers. The only
/// place that lists backends.
///
/// Nothing here connects: a factory's product does, at its first call.
/// Thread safety: functions without state; a `Backend` may be used from one thread at a time.

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <postrider/broker/kafka.hpp>
#include <postrider/connection_pool.hpp>
#include <postrider/consumer/amqp.hpp>
#include <postrider/diagnosis.hpp>
#include <postrider/job_operations.hpp>
#include <postrider/job_store.hpp>
#include <postrider/operations.hpp>
#include <postrider/publisher.hpp>
#include <postrider/purger.hpp>
#include <postrider/result.hpp>
#include <postrider/roster.hpp>
#include <postrider/route.hpp>
#include <postrider/schedule_store.hpp>
#include <postrider/schema.hpp>
#include <postrider/store.hpp>
#include <postrider/target_store.hpp>
#include <postrider/task_source.hpp>

#include "config/spec/key_spec.hpp"
#include "store/sql/database.hpp"
#include "store/sql/inbox/inbox_operations.hpp"
#include "store/sql/migration_scripts.hpp"
#include "values/event_source.hpp"

namespace postrider::registry {

/// One database, from all its sides. Each call makes a new object, which borrows from `pool`.
struct Backend {
  std::string shown_url;  ///< without secrets: for messages
  std::function<std::unique_ptr<Store>()> store;
  std::function<std::unique_ptr<TargetStore>()> target_store;
  std::function<std::unique_ptr<Migrator>()> migrator;
  std::function<std::unique_ptr<Operations>()> operations;
  std::function<std::unique_ptr<Purger>()> purger;
  std::function<std::unique_ptr<Doctor>()> doctor;
  std::function<std::unique_ptr<Database>()> database;
  std::function<std::unique_ptr<JobStore>()> job_store;
  std::function<std::unique_ptr<JobOperations>()> job_operations;
  std::function<std::unique_ptr<ScheduleStore>()> schedule_store;
  /// For `EventSource::notify` where there is no `relay_store`; may be empty.
  std::function<std::shared_ptr<Waker>()> waker = {};
  /// These three are empty where a relay can only read the table, mark rows and stand by.
  std::function<RelayStore(const ReadOptions&)> relay_store = {};
  std::function<std::unique_ptr<SourceSetup>()> source_setup = {};
  std::function<std::unique_ptr<Roster>()> roster = {};
  std::function<Result<MigrationScripts>(bool with_view, Deadline)> migration_scripts = {};
  /// Empty where a pooler makes no difference.
  std::function<Result<bool>(Deadline)> behind_transaction_pooler = {};
  /// Null where each object has a connection of its own, as on SQLite.
  std::shared_ptr<ConnectionPool> pool = {};
  /// These two serve `EventSource::wal` where the log only wakes the relay, and are else empty.
  std::function<std::shared_ptr<Waker>(const ReadOptions&)> log_waker = {};
  std::function<Result<Diagnosis>(Deadline)> examine_log = {};
  bool cheap_polls = false;  ///< See `RelayOptions::cheap_polls`.
  /// These wakers share one connection among the stores of a URL. They may be empty.
  std::function<std::shared_ptr<Waker>()> shared_event_waker = {};
  std::function<std::shared_ptr<Waker>(std::vector<std::string> queues)> shared_job_waker = {};

  [[nodiscard]] std::unique_ptr<InboxOperations> inbox_operations() const {
    return std::make_unique<InboxOperations>(database()->writer());
  }
};

/// The database that `url` names: sqlite:PATH (relative to the working directory), postgresql://…,
/// postgres://… or mariadb://….
///
/// `current_url` may be empty. Otherwise it is asked before each connection to a server.
///
/// Errors: `config_invalid` for a URL that cannot be used, `unsupported` when this build lacks the
///   backend. No message holds a password.
[[nodiscard]] Result<Backend> open_backend(const std::string& url, const SchemaNames& names,
                                           const std::function<std::string()>& current_url = {},
                                           std::shared_ptr<ConnectionPool> pool = {});

/// What a route says about its destination in addition to the URL.
struct DestinationOptions {
  std::size_t window = 1000;
  /// The values of keys in tables such as [routes.http]. A destination reads only its own.
  config::KeyValues values = {};
  /// Set for a route with a job. Its messages go where workers look for them, in the plain format.
  std::optional<std::string> job_queue = {};
  /// Must be set before a publisher that keeps state about its recipients is made.
  std::function<std::unique_ptr<TargetStore>()> target_store = {};
  /// The URL with the secrets in its path masked, to be shown in its place. It may be empty.
  std::string masked_url = {};
  /// When one of these files changes, a publisher is made anew from the URL and the values that
  /// `reread` returns.
  std::vector<std::string> secret_files = {};
  std::function<Result<std::pair<std::string, config::KeyValues>>()> reread = {};
  /// The route's name. Its publishers for several stores, or for a replay, share one rate.
  std::string rate_group = {};
};

struct Destination {
  std::string shown_url;         ///< without secrets: for messages
  bool standard_output = false;  ///< events go to standard output, so nothing else should
  std::function<std::unique_ptr<Publisher>()> publisher;
};

/// The destination that `url` names. Each destination declares its schemes: see declaration.hpp.
///
/// Errors: as for `open_backend`.
[[nodiscard]] Result<Destination> find_destination(const std::string& url,
                                                   const DestinationOptions& options);

/// The keys of all destinations, including those that this build lacks.
[[nodiscard]] std::vector<config::KeySpec> destination_keys();

/// The table that configures the destination of `url`, such as "routes.amqp" for amqps://. It is
/// empty if the scheme is unknown.
[[nodiscard]] std::string section_of_destination(std::string_view url);

/// The defaults of a route to `url`: its `timeout`, `window`, `on_failed` and `on_unknown`.
[[nodiscard]] Route route_defaults(std::string_view url);

/// What a worker says of its broker beyond its URL.
struct SourceOptions {
  AmqpSourceOptions amqp;  ///< `url` is overwritten
};

struct Source {
  std::string shown_url;  ///< without secrets, with the queue: for messages
  TaskSourceFactory source;
};

/// The source of tasks that `url` names: amqp://…, nats://…, redis://… and the like.
///
/// Errors: as for `open_backend`.
[[nodiscard]] Result<Source> find_source(const std::string& url, const SourceOptions& options);

/// What a receiver says about its broker beyond the URL. Each broker reads the fields that it has.
struct ConsumerOptions {
  std::string queue;               ///< the queue, topic or stream
  std::string group;               ///< the consumer group, or the durable consumer of NATS
  milliseconds takeover_after{0};  ///< how long a crashed member keeps messages; zero: the default
  bool ordered = true;  ///< whether other members stand by, where the broker keeps no order itself
  std::string ca_file;
  std::string certificate_file;
  std::string key_file;
  std::string nats_credentials_file;
  KafkaCluster kafka;  ///< the URL and the files are overwritten
};

struct ConsumerSource {
  std::string shown_url;  ///< without secrets, with the queue: for messages
  std::function<std::unique_ptr<Consumer>()> consumer;
};

/// The broker that `url` names, for a receiver. Errors: as for `open_backend`.
[[nodiscard]] Result<ConsumerSource> find_consumer(const std::string& url,
                                                   const ConsumerOptions& options);

/// `url` with passwords replaced by ***: what stands between the user's name and the last @, and
/// query parameters whose names speak of a secret, and a bot's token.
[[nodiscard]] std::string redacted(std::string_view url);

/// Like `redacted`, and also masks what looks like a token in the path or query of an HTTP URL,
/// where the webhooks of chat services have their secret.
[[nodiscard]] std::string displayed(std::string_view url);

/// A client library that this program runs with.
struct ClientVersion {
  std::string name;     ///< "SQLite", "libpq", …
  std::string version;  ///< as the library says it at run time
};
[[nodiscard]] std::vector<ClientVersion> client_versions();

}  // namespace postrider::registry
