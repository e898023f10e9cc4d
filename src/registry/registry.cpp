#include "registry/registry.hpp"

#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <postrider/consumer/kafka.hpp>
#include <postrider/consumer/nats.hpp>
#include <postrider/consumer/redis.hpp>
#include <postrider/consumer/sqs.hpp>
#include <postrider/consumer/tasks.hpp>
#include <postrider/publisher/file.hpp>
#include <postrider/store/inbox.hpp>
#include <postrider/store/mariadb.hpp>
#include <postrider/store/postgres.hpp>
#include <postrider/store/postgres_scaling.hpp>
#include <postrider/store/sagas.hpp>
#include <postrider/store/sqlite.hpp>
#include <postrider/store/sqlite_scaling.hpp>
#include <postrider/store/table_readers.hpp>

// Set by CMake for what this build holds.
#ifndef POSTRIDER_REGISTRY_SQLITE
#define POSTRIDER_REGISTRY_SQLITE 0
#endif
#ifndef POSTRIDER_REGISTRY_POSTGRES
#define POSTRIDER_REGISTRY_POSTGRES 0
#endif
#ifndef POSTRIDER_REGISTRY_TELEGRAM
#define POSTRIDER_REGISTRY_TELEGRAM 0
#endif
#ifndef POSTRIDER_REGISTRY_AWS
#define POSTRIDER_REGISTRY_AWS 0
#endif
#ifndef POSTRIDER_REGISTRY_MAIL
#define POSTRIDER_REGISTRY_MAIL 0
#endif
#ifndef POSTRIDER_REGISTRY_MARIADB
#define POSTRIDER_REGISTRY_MARIADB 0
#endif
#ifndef POSTRIDER_REGISTRY_KAFKA
#define POSTRIDER_REGISTRY_KAFKA 0
#endif
#ifndef POSTRIDER_REGISTRY_NATS
#define POSTRIDER_REGISTRY_NATS 0
#endif
#ifndef POSTRIDER_REGISTRY_REDIS
#define POSTRIDER_REGISTRY_REDIS 0
#endif
#ifndef POSTRIDER_REGISTRY_AMQP
#define POSTRIDER_REGISTRY_AMQP 0
#endif
#ifndef POSTRIDER_REGISTRY_AMQP_SOURCE
#define POSTRIDER_REGISTRY_AMQP_SOURCE 0
#endif
#ifndef POSTRIDER_REGISTRY_WEBHOOK
#define POSTRIDER_REGISTRY_WEBHOOK 0
#endif

namespace postrider::registry {
namespace {

Error unusable(std::string message) {
  return {ErrorCode::config_invalid, Disposition::stop, std::move(message), "registry", ""};
}

/// What follows "scheme:" in a URL without a server.
Result<std::string> path_of(const std::string& url, std::string_view example) {
  auto path = url.substr(url.find(':') + 1);
  if (path.empty()) {
    return unusable(fmt::format("'{}' names no file. Write {}.", url, example));
  }
  // sqlite://app.db would silently be a file in the root folder; sqlite:///var/app.db is what some
  // other tools call the absolute path.
  if (path.starts_with("//") && !path.starts_with("///")) {
    return unusable(
        fmt::format("'{}' has a host, which a file URL cannot have. Write {}.", url, example));
  }
  return path;
}

Result<Backend> sqlite_backend(const std::string& url, const SchemaNames& names) {
  const auto path = path_of(url, "sqlite:app.db or sqlite:/var/lib/app.db");
  if (!path) return path.error();
  if (!names.schema.empty()) {
    return unusable("SQLite has no schemas. Leave 'schema' out, or set 'prefix' instead.");
  }
#if POSTRIDER_REGISTRY_SQLITE
  const SqliteOptions options{*path, names, false};
  auto creating = options;
  creating.create = true;
  Backend backend{redacted(url),
                  [options] { return make_sqlite_store(options); },
                  [options] { return make_sqlite_target_store(options); },
                  /*adopt=*/nullptr,
                  [creating] { return make_sqlite_migrator(creating); },
                  [options] { return make_sqlite_operations(options); },
                  [options] { return make_sqlite_inbox_operations(options); },
                  [options] { return make_sqlite_purger(options); },
                  [options] { return make_sqlite_doctor(options); },
                  [options] { return make_sqlite_table_reader(options); },
                  [options] { return make_sqlite_saga_store(options); },
                  [options] { return make_sqlite_job_store(options); },
                  [options] { return make_sqlite_job_operations(options); },
                  [options] { return make_sqlite_schedule_store(options); },
                  [options] { return make_sqlite_waker(options); }};
  backend.migration_scripts = std::bind_front(sqlite_migration_scripts, options);
  return backend;
#else
  return Backend{};
#endif
}

Result<Backend> postgres_backend([[maybe_unused]] const std::string& url,
                                 [[maybe_unused]] const SchemaNames& names) {
#if POSTRIDER_REGISTRY_POSTGRES
  PostgresOptions options;
  options.conninfo = url;
  options.names = names;
  Backend backend{redacted(url),
                  [options] { return make_postgres_store(options); },
                  [options] { return make_postgres_target_store(options); },
                  std::bind_front(adopt_postgres_table, options),
                  [options] { return make_postgres_migrator(options); },
                  [options] { return make_postgres_operations(options); },
                  [options] { return make_postgres_inbox_operations(options); },
                  [options] { return make_postgres_purger(options); },
                  [options] { return make_postgres_doctor(options); },
                  [options] { return make_postgres_table_reader(options); },
                  [options] { return make_postgres_saga_store(options); },
                  [options] { return make_postgres_job_store(options); },
                  [options] { return make_postgres_job_operations(options); },
                  [options] { return make_postgres_schedule_store(options); },
                  /*waker=*/nullptr,
                  std::bind_front(make_postgres_relay_store, options),
                  [options] { return make_postgres_source_setup(options); },
                  [options] { return make_postgres_roster(options); }};
  backend.migration_scripts = std::bind_front(postgres_migration_scripts, options);
  backend.behind_transaction_pooler = std::bind_front(is_behind_transaction_pooler, options);
  return backend;
#else
  return Backend{};
#endif
}

Result<Backend> mariadb_backend([[maybe_unused]] const std::string& url, const SchemaNames& names) {
  if (!names.schema.empty()) {
    return unusable(
        "MariaDB calls a schema a database, and so does MySQL: name it in the URL. Leave 'schema' "
        "out, or set 'prefix' instead.");
  }
#if POSTRIDER_REGISTRY_MARIADB
  MariadbOptions options;
  options.url = url;
  options.names = names;
  Backend backend{redacted(url),
                  [options] { return make_mariadb_store(options); },
                  [options] { return make_mariadb_target_store(options); },
                  /*adopt=*/nullptr,
                  [options] { return make_mariadb_migrator(options); },
                  [options] { return make_mariadb_operations(options); },
                  [options] { return make_mariadb_inbox_operations(options); },
                  [options] { return make_mariadb_purger(options); },
                  [options] { return make_mariadb_doctor(options); },
                  [options] { return make_mariadb_table_reader(options); },
                  [options] { return make_mariadb_saga_store(options); },
                  [options] { return make_mariadb_job_store(options); },
                  [options] { return make_mariadb_job_operations(options); },
                  [options] { return make_mariadb_schedule_store(options); }};
  backend.roster = [options] { return make_mariadb_roster(options); };
  backend.migration_scripts = std::bind_front(mariadb_migration_scripts, options);
  return backend;
#else
  return Backend{};
#endif
}

Result<Destination> file_destination(const std::string& url, const DestinationOptions& options) {
  const auto path = path_of(url, "file:events.jsonl or file:/var/log/events.jsonl");
  if (!path) return path.error();
  const FileOptions file{*path, options.window};
  return Destination{redacted(url), false, [file] { return make_file_publisher(file); }};
}

Result<Destination> stdout_destination(const std::string& url, const DestinationOptions& options) {
  if (url != "stdout:")
    return unusable(fmt::format("'{}' has extra characters after the scheme. Write stdout:.", url));
  const FileOptions file{"", options.window};
  return Destination{url, true, [file] { return make_file_publisher(file); }};
}

/// The destination that `make` connects to, unless its options have faults.
template <class Options>
Result<Destination> validated(const std::string& url, const Options& options,
                              std::unique_ptr<Publisher> (*make)(Options)) {
  if (const auto faults = validate(options); !faults.empty()) {
    return unusable(fmt::format("{}: {}", redacted(url), fmt::join(faults, " ")));
  }
  return Destination{redacted(url), false, [options, make] { return make(options); }};
}

Result<Destination> kafka_destination([[maybe_unused]] const std::string& url,
                                      [[maybe_unused]] const DestinationOptions& options) {
#if POSTRIDER_REGISTRY_KAFKA
  auto kafka = options.kafka;
  kafka.cluster.url = url;
  kafka.window = options.window;
  return validated(url, kafka, make_kafka_publisher);
#else
  return Destination{};
#endif
}

Result<Destination> amqp_destination([[maybe_unused]] const std::string& url,
                                     [[maybe_unused]] const DestinationOptions& options) {
#if POSTRIDER_REGISTRY_AMQP
  auto amqp = options.amqp;
  amqp.url = url;
  amqp.window = options.window;
  return validated(url, amqp, make_amqp_publisher);
#else
  return Destination{};
#endif
}

Result<Source> amqp_source([[maybe_unused]] const std::string& url,
                           [[maybe_unused]] const SourceOptions& options) {
#if POSTRIDER_REGISTRY_AMQP_SOURCE
  auto amqp = options.amqp;
  amqp.url = url;
  if (const auto faults = validate(amqp); !faults.empty()) {
    return unusable(fmt::format("{}: {}", redacted(url), fmt::join(faults, " ")));
  }
  return Source{fmt::format("{} {}", redacted(url), amqp.queue),
                [amqp] { return make_amqp_task_source(amqp); }};
#else
  return Source{};
#endif
}

Result<Destination> nats_destination([[maybe_unused]] const std::string& url,
                                     [[maybe_unused]] const DestinationOptions& options) {
#if POSTRIDER_REGISTRY_NATS
  auto nats = options.nats;
  nats.url = url;
  nats.window = options.window;
  return validated(url, nats, make_nats_publisher);
#else
  return Destination{};
#endif
}

Result<Destination> redis_destination([[maybe_unused]] const std::string& url,
                                      [[maybe_unused]] const DestinationOptions& options) {
#if POSTRIDER_REGISTRY_REDIS
  auto redis = options.redis;
  redis.url = url;
  redis.window = options.window;
  return validated(url, redis, make_redis_publisher);
#else
  return Destination{};
#endif
}

/// The tasks of a queue are in the stream of its name, and all workers take them at once.
template <class Options>
Result<Source> stream_source(const std::string& url, const SourceOptions& source, Options options,
                             std::unique_ptr<Consumer> (*make)(Options)) {
  const auto& queue = source.amqp.queue;
  options.url = url;
  options.stream = queue;
  options.ordered = false;
  options.ca_file = source.amqp.ca_file;
  options.certificate_file = source.amqp.certificate_file;
  options.key_file = source.amqp.key_file;
  if (const auto faults = validate(options); !faults.empty()) {
    return unusable(fmt::format("{}: {}", redacted(url), fmt::join(faults, " ")));
  }
  return Source{fmt::format("{} {}", redacted(url), queue),
                [options, make] { return make_task_source(make(options)); }};
}

Result<Source> nats_source([[maybe_unused]] const std::string& url,
                           [[maybe_unused]] const SourceOptions& options) {
#if POSTRIDER_REGISTRY_NATS
  NatsConsumerOptions nats;
  nats.consumer = "workers";
  return stream_source(url, options, nats, make_nats_consumer);
#else
  return Source{};
#endif
}

Result<Source> redis_source([[maybe_unused]] const std::string& url,
                            [[maybe_unused]] const SourceOptions& options) {
#if POSTRIDER_REGISTRY_REDIS
  RedisConsumerOptions redis;
  redis.group = "workers";
  return stream_source(url, options, redis, make_redis_consumer);
#else
  return Source{};
#endif
}

/// Without the query, in which many endpoints have their secret.
[[maybe_unused]] std::string endpoint_of(const std::string& url) {
  const auto question = url.find('?');
  const auto shown = displayed(url.substr(0, question));
  return question == std::string::npos ? shown : shown + "?***";
}

Result<Destination> http_destination([[maybe_unused]] const std::string& url,
                                     [[maybe_unused]] const DestinationOptions& options) {
#if POSTRIDER_REGISTRY_WEBHOOK
  auto http = options.http;
  http.url = url;
  http.window = options.window;
  const auto shown = endpoint_of(options.masked_url.empty() ? url : options.masked_url);
  if (const auto faults = validate(http); !faults.empty()) {
    return unusable(fmt::format("{}: {}", shown, fmt::join(faults, " ")));
  }
  return Destination{shown, false, [http] { return make_http_publisher(http); }};
#else
  return Destination{};
#endif
}

Result<Destination> telegram_destination([[maybe_unused]] const std::string& url,
                                         [[maybe_unused]] const DestinationOptions& options) {
#if POSTRIDER_REGISTRY_TELEGRAM
  auto telegram = options.telegram;
  telegram.token = url.substr(url.find(':') + 1);
  if (const auto faults = validate(telegram); !faults.empty()) {
    return unusable(fmt::format("{}: {}", redacted(url), fmt::join(faults, " ")));
  }
  return Destination{redacted(url), false, [telegram, targets = options.target_store] {
                       return make_telegram_publisher(telegram, targets()).value();
                     }};
#else
  return Destination{};
#endif
}

Result<Destination> mail_destination([[maybe_unused]] const std::string& url,
                                     [[maybe_unused]] const DestinationOptions& options) {
#if POSTRIDER_REGISTRY_MAIL
  auto mail = options.mail;
  mail.url = url;
  mail.window = options.window;
  return validated(url, mail, make_mail_publisher);
#else
  return Destination{};
#endif
}

template <class Connection>
void set_connection(Connection& connection, const std::string& url,
                    const ConsumerOptions& options) {
  connection.url = url;
  connection.ca_file = options.ca_file;
  connection.certificate_file = options.certificate_file;
  connection.key_file = options.key_file;
}

template <class Options>
Result<ConsumerSource> validated_consumer(const std::string& url, const ConsumerOptions& given,
                                          const Options& options,
                                          std::unique_ptr<Consumer> (*make)(Options)) {
  if (const auto faults = validate(options); !faults.empty()) {
    return unusable(
        fmt::format("{}: {}{}", redacted(url), fmt::join(faults, " "),
                    given.queue.empty() ? " --from-queue names the queue, topic or stream." : ""));
  }
  return ConsumerSource{fmt::format("{} {}", redacted(url), given.queue),
                        [options, make] { return make(options); }};
}

Result<ConsumerSource> amqp_consumer([[maybe_unused]] const std::string& url,
                                     [[maybe_unused]] const ConsumerOptions& options) {
#if POSTRIDER_REGISTRY_AMQP_SOURCE
  AmqpSourceOptions amqp;
  set_connection(amqp, url, options);
  amqp.queue = options.queue;
  return validated_consumer(url, options, amqp, make_amqp_consumer);
#else
  return ConsumerSource{};
#endif
}

Result<ConsumerSource> kafka_consumer([[maybe_unused]] const std::string& url,
                                      [[maybe_unused]] const ConsumerOptions& options) {
#if POSTRIDER_REGISTRY_KAFKA
  KafkaConsumerOptions kafka{options.kafka, options.queue, options.group};
  set_connection(kafka.cluster, url, options);
  if (options.takeover_after > milliseconds(0)) kafka.session_timeout = options.takeover_after;
  return validated_consumer(url, options, kafka, make_kafka_consumer);
#else
  return ConsumerSource{};
#endif
}

Result<ConsumerSource> nats_consumer([[maybe_unused]] const std::string& url,
                                     [[maybe_unused]] const ConsumerOptions& options) {
#if POSTRIDER_REGISTRY_NATS
  NatsConsumerOptions nats;
  set_connection(nats, url, options);
  nats.credentials_file = options.nats_credentials_file;
  nats.stream = options.queue;
  nats.consumer = options.group;
  return validated_consumer(url, options, nats, make_nats_consumer);
#else
  return ConsumerSource{};
#endif
}

Result<ConsumerSource> redis_consumer([[maybe_unused]] const std::string& url,
                                      [[maybe_unused]] const ConsumerOptions& options) {
#if POSTRIDER_REGISTRY_REDIS
  RedisConsumerOptions redis;
  set_connection(redis, url, options);
  redis.stream = options.queue;
  redis.group = options.group;
  if (options.takeover_after > milliseconds(0)) redis.claim_after = options.takeover_after;
  return validated_consumer(url, options, redis, make_redis_consumer);
#else
  return ConsumerSource{};
#endif
}

Result<Destination> aws_destination([[maybe_unused]] const std::string& url,
                                    [[maybe_unused]] const DestinationOptions& options) {
#if POSTRIDER_REGISTRY_AWS
  auto aws = options.aws;
  aws.url = url;
  aws.window = options.window;
  return validated(url, aws, make_aws_publisher);
#else
  return Destination{};
#endif
}

Result<ConsumerSource> sqs_consumer([[maybe_unused]] const std::string& url,
                                    [[maybe_unused]] const ConsumerOptions& options) {
#if POSTRIDER_REGISTRY_AWS
  SqsConsumerOptions sqs;
  sqs.url = url;
  sqs.ca_file = options.ca_file;
  if (options.takeover_after > milliseconds(0)) {
    sqs.visibility_timeout = std::chrono::ceil<std::chrono::seconds>(options.takeover_after);
  }
  if (const auto faults = validate(sqs); !faults.empty()) {
    return unusable(fmt::format("{}: {}", redacted(url), fmt::join(faults, " ")));
  }
  return ConsumerSource{redacted(url), [sqs] { return make_sqs_consumer(sqs); }};
#else
  return ConsumerSource{};
#endif
}

Result<Source> sqs_source(const std::string& url, const SourceOptions& options) {
  ConsumerOptions consumer;
  consumer.ca_file = options.amqp.ca_file;
  const auto found = sqs_consumer(url, consumer);
  if (!found) return found.error();
  return Source{found->shown_url, [make = found->consumer] { return make_task_source(make()); }};
}

template <class Made, class Options>
struct Scheme {
  std::string_view name;
  std::string_view form;    // for the list in messages; empty: not listed
  std::string_view option;  // the CMake option that leaves it out
  bool built;
  Result<Made> (*make)(const std::string& url, const Options& options);
};

constexpr std::array stores{
    Scheme<Backend, SchemaNames>{"sqlite", "sqlite:PATH", "POSTRIDER_WITH_SQLITE",
                                 POSTRIDER_REGISTRY_SQLITE, sqlite_backend},
    Scheme<Backend, SchemaNames>{"postgresql", "postgresql://…", "POSTRIDER_WITH_POSTGRES",
                                 POSTRIDER_REGISTRY_POSTGRES, postgres_backend},
    Scheme<Backend, SchemaNames>{"postgres", "postgres://…", "POSTRIDER_WITH_POSTGRES",
                                 POSTRIDER_REGISTRY_POSTGRES, postgres_backend},
    Scheme<Backend, SchemaNames>{"mariadb", "mariadb://…", "POSTRIDER_WITH_MARIADB",
                                 POSTRIDER_REGISTRY_MARIADB, mariadb_backend},
};

constexpr std::array destinations{
    Scheme<Destination, DestinationOptions>{"file", "file:PATH", "", true, file_destination},
    Scheme<Destination, DestinationOptions>{"stdout", "stdout:", "", true, stdout_destination},
    Scheme<Destination, DestinationOptions>{"amqp", "amqp://…", "POSTRIDER_WITH_RABBITMQ",
                                            POSTRIDER_REGISTRY_AMQP, amqp_destination},
    Scheme<Destination, DestinationOptions>{"amqps", "amqps://…", "POSTRIDER_WITH_RABBITMQ",
                                            POSTRIDER_REGISTRY_AMQP, amqp_destination},
    Scheme<Destination, DestinationOptions>{"kafka", "kafka://…", "POSTRIDER_WITH_KAFKA",
                                            POSTRIDER_REGISTRY_KAFKA, kafka_destination},
    Scheme<Destination, DestinationOptions>{"kafkas", "kafkas://…", "POSTRIDER_WITH_KAFKA",
                                            POSTRIDER_REGISTRY_KAFKA, kafka_destination},
    Scheme<Destination, DestinationOptions>{"nats", "nats://…", "POSTRIDER_WITH_NATS",
                                            POSTRIDER_REGISTRY_NATS, nats_destination},
    Scheme<Destination, DestinationOptions>{"nats+tls", "nats+tls://…", "POSTRIDER_WITH_NATS",
                                            POSTRIDER_REGISTRY_NATS, nats_destination},
    Scheme<Destination, DestinationOptions>{"redis", "redis://…", "POSTRIDER_WITH_REDIS",
                                            POSTRIDER_REGISTRY_REDIS, redis_destination},
    Scheme<Destination, DestinationOptions>{"rediss", "rediss://…", "POSTRIDER_WITH_REDIS",
                                            POSTRIDER_REGISTRY_REDIS, redis_destination},
    Scheme<Destination, DestinationOptions>{"redis+sentinel", "redis+sentinel://…",
                                            "POSTRIDER_WITH_REDIS", POSTRIDER_REGISTRY_REDIS,
                                            redis_destination},
    Scheme<Destination, DestinationOptions>{"rediss+sentinel", "", "POSTRIDER_WITH_REDIS",
                                            POSTRIDER_REGISTRY_REDIS, redis_destination},
    Scheme<Destination, DestinationOptions>{"https", "https://…", "POSTRIDER_WITH_HTTP",
                                            POSTRIDER_REGISTRY_WEBHOOK, http_destination},
    Scheme<Destination, DestinationOptions>{"http", "http://…", "POSTRIDER_WITH_HTTP",
                                            POSTRIDER_REGISTRY_WEBHOOK, http_destination},
    Scheme<Destination, DestinationOptions>{"telegram", "telegram:TOKEN", "POSTRIDER_WITH_HTTP",
                                            POSTRIDER_REGISTRY_TELEGRAM, telegram_destination},
    Scheme<Destination, DestinationOptions>{"smtp", "smtp://…", "POSTRIDER_WITH_HTTP",
                                            POSTRIDER_REGISTRY_MAIL, mail_destination},
    Scheme<Destination, DestinationOptions>{"smtps", "smtps://…", "POSTRIDER_WITH_HTTP",
                                            POSTRIDER_REGISTRY_MAIL, mail_destination},
    Scheme<Destination, DestinationOptions>{"sqs", "sqs://…", "POSTRIDER_WITH_HTTP",
                                            POSTRIDER_REGISTRY_AWS, aws_destination},
    Scheme<Destination, DestinationOptions>{"sns", "sns://…", "POSTRIDER_WITH_HTTP",
                                            POSTRIDER_REGISTRY_AWS, aws_destination},
    Scheme<Destination, DestinationOptions>{"arn", "", "POSTRIDER_WITH_HTTP",
                                            POSTRIDER_REGISTRY_AWS, aws_destination},
};

constexpr std::array sources{
    Scheme<Source, SourceOptions>{"amqp", "amqp://…", "POSTRIDER_WITH_RABBITMQ",
                                  POSTRIDER_REGISTRY_AMQP_SOURCE, amqp_source},
    Scheme<Source, SourceOptions>{"amqps", "amqps://…", "POSTRIDER_WITH_RABBITMQ",
                                  POSTRIDER_REGISTRY_AMQP_SOURCE, amqp_source},
    Scheme<Source, SourceOptions>{"nats", "nats://…", "POSTRIDER_WITH_NATS",
                                  POSTRIDER_REGISTRY_NATS, nats_source},
    Scheme<Source, SourceOptions>{"nats+tls", "nats+tls://…", "POSTRIDER_WITH_NATS",
                                  POSTRIDER_REGISTRY_NATS, nats_source},
    Scheme<Source, SourceOptions>{"redis", "redis://…", "POSTRIDER_WITH_REDIS",
                                  POSTRIDER_REGISTRY_REDIS, redis_source},
    Scheme<Source, SourceOptions>{"rediss", "rediss://…", "POSTRIDER_WITH_REDIS",
                                  POSTRIDER_REGISTRY_REDIS, redis_source},
    Scheme<Source, SourceOptions>{"redis+sentinel", "redis+sentinel://…", "POSTRIDER_WITH_REDIS",
                                  POSTRIDER_REGISTRY_REDIS, redis_source},
    Scheme<Source, SourceOptions>{"rediss+sentinel", "", "POSTRIDER_WITH_REDIS",
                                  POSTRIDER_REGISTRY_REDIS, redis_source},
    Scheme<Source, SourceOptions>{"sqs", "sqs://…", "POSTRIDER_WITH_HTTP", POSTRIDER_REGISTRY_AWS,
                                  sqs_source},
    Scheme<Source, SourceOptions>{"arn", "", "POSTRIDER_WITH_HTTP", POSTRIDER_REGISTRY_AWS,
                                  sqs_source},
};

using ConsumerScheme = Scheme<ConsumerSource, ConsumerOptions>;
constexpr std::array consumers{
    ConsumerScheme{"amqp", "amqp://…", "POSTRIDER_WITH_RABBITMQ", POSTRIDER_REGISTRY_AMQP_SOURCE,
                   amqp_consumer},
    ConsumerScheme{"amqps", "amqps://…", "POSTRIDER_WITH_RABBITMQ", POSTRIDER_REGISTRY_AMQP_SOURCE,
                   amqp_consumer},
    ConsumerScheme{"kafka", "kafka://…", "POSTRIDER_WITH_KAFKA", POSTRIDER_REGISTRY_KAFKA,
                   kafka_consumer},
    ConsumerScheme{"kafkas", "kafkas://…", "POSTRIDER_WITH_KAFKA", POSTRIDER_REGISTRY_KAFKA,
                   kafka_consumer},
    ConsumerScheme{"nats", "nats://…", "POSTRIDER_WITH_NATS", POSTRIDER_REGISTRY_NATS,
                   nats_consumer},
    ConsumerScheme{"nats+tls", "nats+tls://…", "POSTRIDER_WITH_NATS", POSTRIDER_REGISTRY_NATS,
                   nats_consumer},
    ConsumerScheme{"redis", "redis://…", "POSTRIDER_WITH_REDIS", POSTRIDER_REGISTRY_REDIS,
                   redis_consumer},
    ConsumerScheme{"rediss", "rediss://…", "POSTRIDER_WITH_REDIS", POSTRIDER_REGISTRY_REDIS,
                   redis_consumer},
    ConsumerScheme{"redis+sentinel", "redis+sentinel://…", "POSTRIDER_WITH_REDIS",
                   POSTRIDER_REGISTRY_REDIS, redis_consumer},
    ConsumerScheme{"rediss+sentinel", "", "POSTRIDER_WITH_REDIS", POSTRIDER_REGISTRY_REDIS,
                   redis_consumer},
    ConsumerScheme{"sqs", "sqs://…", "POSTRIDER_WITH_HTTP", POSTRIDER_REGISTRY_AWS, sqs_consumer},
    ConsumerScheme{"arn", "", "POSTRIDER_WITH_HTTP", POSTRIDER_REGISTRY_AWS, sqs_consumer},
};

template <class Table>
Error unknown_scheme(std::string_view kind, std::string_view scheme, const Table& table) {
  std::vector<std::string_view> forms;
  for (const auto& known : table) {
    if (!known.form.empty()) forms.push_back(known.form);
  }
  // Only the scheme is shown: what follows it may hold a password in a form nobody can tell.
  return unusable(fmt::format("'{}:' is not a known {}. Write one of {}.", scheme, kind,
                              fmt::join(forms, ", ")));
}

template <class Made, class Options, std::size_t count>
Result<Made> make(std::string_view kind, const std::array<Scheme<Made, Options>, count>& table,
                  const std::string& url, const Options& options) {
  const auto colon = url.find(':');
  if (colon == std::string::npos) {
    return unusable(
        fmt::format("a {} is given as a URL with a scheme, such as {}.", kind, table.front().form));
  }
  const auto scheme = std::string_view(url).substr(0, colon);
  for (const auto& known : table) {
    if (known.name != scheme) continue;
    if (known.built) return known.make(url, options);
    return Error{ErrorCode::unsupported, Disposition::stop,
                 fmt::format("this postrider was built without {}:. Install a build that has it, "
                             "or build with {}=ON.",
                             scheme, known.option),
                 "registry", ""};
  }
  return unknown_scheme(kind, scheme, table);
}

}  // namespace

Result<Backend> open_backend(const std::string& url, const SchemaNames& names) {
  return make("store", stores, url, names);
}

Result<Destination> find_destination(const std::string& url, const DestinationOptions& options) {
  return make("destination", destinations, url, options);
}

Result<ConsumerSource> find_consumer(const std::string& url, const ConsumerOptions& options) {
  return make("broker", consumers, url, options);
}

Result<Source> find_source(const std::string& url, const SourceOptions& options) {
  return make("task source", sources, url, options);
}

}  // namespace postrider::registry
