#pragma once
/// \file
/// What each command was asked for, as plain values: the command line parsed.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <postrider/job.hpp>

#include "cli/replay_options.hpp"
#include "cli/saga_options.hpp"

namespace postrider::cli {

class Session;

/// Options that every command on a database has.
struct DatabaseOptions {
  std::string config;  ///< path; empty: POSTRIDER_CONFIG, then ./postrider.toml if there is one
  std::string store;
  std::string schema;
  std::string prefix;
  std::string to;  ///< the destination of all events, for a configuration without routes
  /// Set by the admin API: the command uses these settings and does not read the file again.
  const Session* inherited = nullptr;
};

struct InitOptions {
  std::string store = "sqlite:app.db";
  std::string to = "file:events.jsonl";
  bool force = false;
};

struct MigrateOptions {
  bool grants = false;
  bool print = false;
  bool status = false;
  std::optional<int> down_to;
  bool even_with_rows = false;
  std::optional<std::string> adopt;
  bool with_rows = false;
  std::optional<std::string> write;  ///< a folder, or a path with {number} and {name}
  std::optional<int> from_step;
  std::optional<int> to_step;
  bool without_view = false;
  std::vector<std::string> map;  ///< FIELD=COLUMN pairs for `adopt`
  bool delete_rows = false;
  std::optional<std::string> release;
};

/// `target list` and `target revive`.
struct TargetOptions {
  std::string destination;
  std::string target;
  std::size_t limit = 100;
  bool json = false;
  std::string reason;
  std::string operator_name;
};

struct RelayCommandOptions {
  bool loop = false;
  bool drain = false;
  std::string listen;
  std::optional<std::int64_t> max_passes;
  std::optional<std::int64_t> sleep;
  bool json = false;
  std::string log_format;
  std::string log_level;
};

/// One event, and when it is due.
struct EventOptions {
  std::string type;
  std::string aggregate;
  std::optional<std::int64_t> aggregate_version;
  std::string payload;
  std::string content_type = "application/json";
  std::vector<std::string> headers;
  std::string id;
  std::optional<std::string> available_at;  ///< at most one of these two
  std::optional<std::string> delay;
};

struct EmitOptions : EventOptions {
  bool jsonl = false;
  std::int64_t from_line = 1;
  std::optional<std::string> key;  ///< "SCOPE/KEY"
};

struct StatusOptions {
  bool json = false;
};

/// `events` and `events show`.
struct EventsOptions {
  std::string id;
  std::string type;
  std::string aggregate;
  std::string state;
  std::string since;
  std::string until;
  std::string search;
  std::string header;  ///< "NAME=VALUE"
  std::string scan_timeout;
  std::optional<std::int64_t> seq;
  std::optional<std::int64_t> above;
  std::optional<std::int64_t> after;
  std::int64_t limit = 100;
  bool follow = false;
  bool payload = false;
  bool json = false;
};

/// All that begin with `deliveries`.
struct DeliveriesOptions {
  std::string id;
  std::string route;
  std::string status;
  std::string event;
  std::string aggregate;
  bool due = false;
  bool history = false;
  std::string since;
  std::string until;
  std::string reason;
  std::string operator_name;
  std::string after;
  std::int64_t limit = 100;
  bool json = false;
};

struct VerifyOptions {
  std::string history;
  std::string save;
  bool offline = false;
  bool json = false;
};

struct DoctorOptions {
  std::string as = "relay";
  bool deep = false;
  bool grants = false;
  bool strict = false;
  bool json = false;
};

struct ConfigOptions {
  bool json = false;
};

struct CheckOptions {
  std::string max_unrouted_age = "5m";
  std::string max_due_age = "15m";
  std::int64_t max_failed = 0;
  std::int64_t max_overdue = 0;
  std::string max_down_age = "0s";
  std::int64_t max_stuck_sagas = 0;
  bool allow_paused = false;
  bool json = false;
};

/// Which dead letters, and who acts why.
struct DeadOptions {
  std::vector<std::string> ids;
  std::optional<std::string> route;
  std::optional<std::string> type;
  std::optional<std::string> code;
  std::optional<bool> ambiguous;
  std::optional<std::int64_t> limit;
  std::string since;
  std::string until;
  std::string after;
  bool page = false;
  bool current_policy = false;
  bool all = false;
  bool dry_run = false;
  bool yes = false;
  bool json = false;
  std::string reason;
  std::string operator_name;
};

struct RouteOptions {
  std::string name;
  bool json = false;
  std::string reason;
  std::string operator_name;
  // These belong to `route test`.
  bool send = false;
  std::string timeout = "10s";
  EventOptions event;    ///< an event that is described by flags
  std::string event_id;  ///< or one that is stored
};

/// All that begin with `inbox`.
struct InboxOptions {
  std::string since;
  std::string until;
  std::string consumer;
  std::string status;
  std::int64_t after = 0;
  std::size_t limit = 50;
  std::int64_t id = 0;
  std::vector<std::int64_t> ids;
  bool payload = false;
  bool json = false;
  std::string reason;
  std::string operator_name;
};

/// `job enqueue`, `job list`, `job show`, `job cancel` and `job reschedule`.
struct JobOptions {
  std::string name;  ///< of the job
  std::string id;    ///< of its delivery
  std::string queue;
  EventOptions event;  ///< with the due time
  std::optional<std::string> retry_delays;
  std::optional<std::string> timeout;
  std::optional<std::string> timeout_limit;
  std::optional<int> priority;
  std::string serial_key;
  std::optional<int> serial_limit;
  std::string unique_key;
  std::string on_worker_death;
  std::optional<int> max_deaths;
  JobHooks hooks;
  std::string status;
  std::string since;
  std::string until;
  std::string after;
  std::int64_t limit = 100;
  bool json = false;
  std::string reason;
  std::string operator_name;
};

struct QueueOptions {
  std::string name;
  std::string rate;  ///< "100/1m" or "off"
  bool json = false;
  std::string reason;
  std::string operator_name;
};

/// All that begin with `schedule`.
struct ScheduleOptions {
  std::string name;
  bool json = false;
  std::string reason;
  std::string operator_name;
};

/// `worker` and `worker list`.
struct WorkerCommandOptions {
  std::vector<std::string> queues;  ///< "mail", "mail:3"
  std::string from;                 ///< URL of a broker
  std::string from_queue;
  std::optional<std::int64_t> concurrency;
  std::string name;
  std::vector<std::string> exec;  ///< the command and its arguments
  std::string exec_output;
  bool exec_retry_all = false;
  std::vector<std::string> stdio;  ///< the command and its arguments, or "-" for the parent
  std::string http;
  std::vector<std::string> http_headers;  ///< "Name: value"; may hold secrets
  std::string http_ca_file;
  std::string http_timeout;
  std::string http_connect_timeout;
  std::string log_format;
  std::string log_level;
  bool ended = false;
  bool json = false;
};

/// The flags of `receive` for its handler and its log are in `WorkerCommandOptions`.
struct ReceiveCommandOptions {
  std::string from;
  std::string from_queue;
  std::string group;
  std::string listen;
  std::string consumer;
  std::string source;
  std::string timeout;
  std::string retry_delays;
  std::string sagas;  ///< a file of declared sagas
  std::optional<std::int64_t> concurrency;
};

/// What a handler in any language says of its attempt.
struct AttemptOptions {
  std::string delivery;  ///< empty: of the environment, as the next one
  std::string dispatch;
  std::string duration;
  int percent = 0;
  std::optional<std::string> note;
  std::string checkpoint;
  bool json = false;
};

/// What is purged: all that is named, or everything when nothing is.
struct PurgeOptions {
  bool events = false;
  bool keys = false;
  bool receipts = false;
  bool workers = false;
  std::optional<std::string> older_than;  ///< none: each by its own retention
  bool dry_run = false;
  std::string reason;
  std::string operator_name;
};

struct SimulateOptions {
  std::uint64_t seeds = 2000;
  std::uint64_t first_seed = 1;
  std::optional<std::uint64_t> seed;  ///< this one only, with its time line
  std::string mutant;
  bool json = false;
};

struct ServeOptions {
  std::string listen;
};

struct TokenOptions {
  std::string name;
  std::string role = "viewer";
  std::optional<std::string> expires_in;
  bool json = false;
};

struct EraseOptions {
  std::optional<std::string> aggregate;
  std::optional<std::string> older_than;
  bool discard_dead = false;
  bool yes = false;
  std::string reason;
  std::string operator_name;
};

struct SourceCommandOptions {
  std::string name;
  std::string reason;
  std::string operator_name;
};

struct AuditOptions {
  std::string since;
  std::string until;
  bool seal = false;
  std::optional<std::string> verify;  ///< a seal
  std::optional<std::int64_t> after;
  std::int64_t limit = 100;
  bool json = false;
};

struct TopOptions {
  std::optional<std::int64_t> iterations;
};

struct VersionOptions {
  bool json = false;
};

struct Options {
  std::string command;  ///< "status", "dead retry", …
  DatabaseOptions database;
  InitOptions init;
  MigrateOptions migrate;
  TargetOptions target;
  SourceCommandOptions source;
  RelayCommandOptions relay;
  EmitOptions emit;
  StatusOptions status;
  EventsOptions events;
  DeliveriesOptions deliveries;
  CheckOptions check;
  DoctorOptions doctor;
  VerifyOptions verify;
  ConfigOptions config;
  DeadOptions dead;
  RouteOptions route;
  ReplayOptions replay;
  JobOptions job;
  QueueOptions queue;
  ScheduleOptions schedule;
  SagaOptions saga;
  WorkerCommandOptions worker;
  ReceiveCommandOptions receive;
  AttemptOptions attempt;
  InboxOptions inbox;
  EraseOptions erase;
  PurgeOptions purge;
  SimulateOptions simulate;
  VersionOptions version;
  ServeOptions serve;
  TokenOptions token;
  AuditOptions audit;
  TopOptions top;
};

}  // namespace postrider::cli
