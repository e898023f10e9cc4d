// Redis answers in the order of commands, so a queue matches replies to attempts. Where replicas
// matter, a WAIT follows the entries that were sent together, and decides about all of them. A
// run is a transaction on one stream, so Redis adds either all of its entries or none.

#include <postrider/publisher/redis.hpp>

#include <deque>
#include <optional>
#include <utility>

#include <postrider/route.hpp>

#include "base/check_warning.hpp"
#include "base/try.hpp"
#include "connectors/common/address_check.hpp"
#include "connectors/common/envelope.hpp"
#include "connectors/common/option_checks.hpp"
#include "connectors/common/pipeline.hpp"
#include "connectors/redis/cluster_pipeline.hpp"
#include "connectors/redis/redis_errors.hpp"
#include "connectors/redis/redis_login.hpp"
#include "connectors/redis/replica_gate.hpp"
#include "values/event_template.hpp"

namespace postrider {
namespace redis {
namespace {

Result<EventTemplate> parse_stream(const RedisOptions& options) {
  const bool debezium = options.format.kind == MessageFormat::debezium;
  const auto fallback = debezium ? publisher::debezium_topic : "events";
  return EventTemplate::parse("The stream", options.stream.empty() ? fallback : options.stream);
}

Result<void> add_fields(const Event& event, const publisher::Envelope& envelope,
                        MessageFormat format, Command& command) {
  const bool debezium = format == MessageFormat::debezium;
  const std::string_view body_field = debezium ? "value" : "payload";
  if (event.headers.contains(body_field) || (debezium && event.headers.contains("key"))) {
    return Error{ErrorCode::invalid_argument, Disposition::reject,
                 "A header is named like a field of the entry (payload; key and value in "
                 "Debezium's format); rename it.",
                 "redis", ""};
  }
  const auto add = [&](std::string_view name, std::string_view value) {
    if (debezium && name == "ID") return;  // An event's header must not replace the event's id.
    command.add({name, value});
    // Debezium Server writes the names of headers in capitals.
    if (debezium && name == "id") command.add({"ID", value});
  };
  if (debezium) add("key", event.aggregate ? event.aggregate->id : std::string_view("default"));
  add(body_field, envelope.body(event));
  for_each_header(event, envelope, format, publisher::redis_binding, add);
  for (const auto& [name, value] : envelope.attributes)
    add(name, value);
  return {};
}

/// Returns the reply to INFO, unless it shows that the server can lose confirmed entries. Hosted
/// servers often forbid CONFIG, so that is not used.
Result<std::string> info_of_safe_server(const RedisOptions& options, Connection& connection,
                                        Deadline deadline) {
  auto reply = connection.call({"INFO"}, deadline);
  if (!reply && reply.error().disposition == Disposition::retry) return reply.error();
  auto info = reply ? std::move(reply->text) : std::string();
  const auto has = [&](std::string_view text) { return info.find(text) != std::string::npos; };
  const auto refusal = [](const char* message) {
    return Error{ErrorCode::config_invalid, Disposition::stop, message, "redis", ""};
  };
  if (has("maxmemory_policy:allkeys")) {
    return refusal(
        "Redis may evict the stream with all unread events; set its maxmemory-policy to "
        "noeviction.");
  }
  if (options.allow_loss || has("aof_enabled:1")) return info;
  return refusal(has("aof_enabled:0")
                     ? "Redis has no append-only file, so a crash would lose events. Set "
                       "appendonly yes on all its servers, or redis.allow_loss = true on the route."
                     : "Redis does not report an append-only file, so a crash might lose events. "
                       "Allow the user INFO, or set redis.allow_loss = true on the route.");
}

class RedisPipeline final : public NodePipeline {
 public:
  RedisPipeline(const RedisOptions& options, Connection connection, ReplicaGate gate)
      : options_(options),
        stream_(parse_stream(options).value()),
        connection_(std::move(connection)),
        gate_(std::move(gate)) {}

  Result<void> send(const Message& message) override;
  Result<void> send_asking(const Message& message) override {
    connection_.set_asking(true);
    auto sent = send(message);
    connection_.set_asking(false);
    return sent;
  }
  pollfd flush() override {
    ask_for_replicas();
    return connection_.flush();
  }
  bool begin_run() override;
  void end_run() override;
  Result<void> exchange(std::vector<MessageOutcome>& answers, const Bell& bell,
                        milliseconds patience) override;
  Result<std::string> check(const Event* event, Deadline deadline) override;

 private:
  enum class Sent : std::uint8_t { add, wait, info, hello, multi, queued_add, exec, trial_exec };
  struct Unanswered {
    Sent command = Sent::add;
    AttemptId attempt = {};
  };

  void ask_for_replicas();
  Outcome outcome_of_add(const Reply& reply);
  std::string failover_risk(Deadline deadline);
  void take_exec(const Reply& reply, std::vector<MessageOutcome>& answers);
  void take(const Reply& reply, std::vector<MessageOutcome>& answers);
  void take_add(AttemptId attempt, const Reply& reply, std::vector<MessageOutcome>& answers);

  const RedisOptions options_;
  const EventTemplate stream_;
  const std::string max_length_ = std::to_string(options_.max_length);
  Connection connection_;
  ReplicaGate gate_;
  Command command_;  // a member for its memory only
  std::deque<Unanswered> unanswered_;
  bool tried_transaction_ = false;
  bool has_transactions_ = false;
  bool in_run_ = false;
  std::optional<std::string> stream_of_run_;
  std::vector<AttemptId> queued_;       // answered by the next EXEC
  std::optional<Outcome> run_refusal_;  // why Redis did not queue an entry of that transaction
  std::optional<Error> wrong_server_;
};

Result<void> RedisPipeline::send(const Message& message) {
  if (wrong_server_) return *wrong_server_;
  const auto key = stream_.render(*message.event);
  if (!key) return key.error();
  if (in_run_ && !stream_of_run_) stream_of_run_ = *key;
  if (in_run_ && *stream_of_run_ != *key) {
    return Error{ErrorCode::busy, Disposition::retry,
                 "The event goes to a different stream than the events that were sent with it.",
                 "redis", ""};
  }
  command_.clear();
  command_.add({"XADD", *key});
  if (!options_.create_stream) command_.add({"NOMKSTREAM"});
  if (options_.max_length > 0) command_.add({"MAXLEN", "~", max_length_});
  command_.add({"*"});
  const auto envelope = wrap_body(*message.event, options_.format, publisher::redis_binding);
  if (auto added = add_fields(*message.event, envelope, options_.format.kind, command_); !added) {
    return added;
  }
  connection_.append(command_);
  unanswered_.push_back({in_run_ ? Sent::queued_add : Sent::add, message.attempt});
  return {};
}

// An ACL or a proxy may withhold transactions. If MULTI were refused, the entries behind it would
// be added one by one, so the first run only tries an empty transaction.
bool RedisPipeline::begin_run() {
  if (!std::exchange(tried_transaction_, true)) {
    connection_.append({"MULTI"});
    connection_.append({"EXEC"});
    unanswered_.push_back({Sent::multi});
    unanswered_.push_back({Sent::trial_exec});
  }
  if (!has_transactions_) return false;
  connection_.append({"MULTI"});
  unanswered_.push_back({Sent::multi});
  in_run_ = true;
  return true;
}

void RedisPipeline::end_run() {
  connection_.append({"EXEC"});
  unanswered_.push_back({Sent::exec});
  in_run_ = false;
  stream_of_run_.reset();
}

Result<void> RedisPipeline::exchange(std::vector<MessageOutcome>& answers, const Bell& bell,
                                     milliseconds patience) {
  ask_for_replicas();
  std::vector<Reply> replies;
  auto alive = connection_.exchange(replies, &bell, patience);
  for (const auto& reply : replies)
    take(reply, answers);
  if (gate_.suspects_failover()) wrong_server_ = failover_error();
  // Only after the last reply: leaving earlier would turn clear refusals into doubts.
  if (wrong_server_ && unanswered_.empty() && !gate_.holds_entries()) return *wrong_server_;
  return alive;
}

Result<std::string> RedisPipeline::check(const Event* event, Deadline deadline) {
  const auto look_up = [&](const std::string& key) -> Result<std::string> {
    KnownNodes nodes;
    const auto type = call_owner(options_, nodes, connection_, {"TYPE", key}, deadline);
    if (!type) return type.error();
    if (type->text == "stream") return "The stream " + key + " exists.";
    if (type->text != "none") return find_error("WRONGTYPE ").error("redis");
    if (options_.create_stream) return "The first event will create the stream " + key + ".";
    return Error{ErrorCode::not_found, Disposition::stop,
                 "The stream " + key +
                     " does not exist. Create it with XGROUP CREATE and MKSTREAM, or set "
                     "create_stream.",
                 "redis", ""};
  };
  const auto report = publisher::check_address("stream", stream_, event, look_up);
  if (!report) return report.error();
  // The connection now leads to the node that has the stream.
  if (connection_.in_cluster()) POSTRIDER_TRY(info_of_safe_server(options_, connection_, deadline));
  return with_check_warning(*report, failover_risk(deadline));
}

std::string RedisPipeline::failover_risk(Deadline deadline) {
  if (gate_.watches() && connection_.call({"WAIT", "0", "1"}, deadline)) return {};
  if (uses_sentinel(options_)) {
    return options_.wait_for_all_replicas
               ? "A failover can lose confirmed events. Allow the user INFO and WAIT on Redis, and "
                 "SENTINEL REPLICAS on Sentinel."
               : "A failover can lose confirmed events. Remove wait_for_all_replicas = false.";
  }
  const auto info = connection_.call(replication_command(), deadline);
  const auto replicas = info ? parse_replication(info->text).attached.size() : 0;
  if (replicas <= options_.replicas) return {};
  return "A failover can lose confirmed events. Set replicas = " + std::to_string(replicas) +
         (connection_.in_cluster() ? ", or use wait_for_all_replicas, and allow the user WAIT."
                                   : ", or connect through Sentinel.");
}

void RedisPipeline::ask_for_replicas() {
  auto last = gate_.watches() ? Sent::info : Sent::wait;
  if (gate_.checks_role()) last = Sent::hello;
  const bool is_covered =
      unanswered_.empty() ? !gate_.holds_entries() : unanswered_.back().command == last;
  if (!gate_.is_needed() || is_covered) return;
  if (gate_.waits()) {
    connection_.append(
        {"WAIT", std::to_string(gate_.wanted()), std::to_string(options_.replica_timeout.count())});
    unanswered_.push_back({Sent::wait});
  }
  if (last == Sent::wait) return;
  connection_.append(last == Sent::info ? replication_command() : Command{"HELLO", "2"});
  unanswered_.push_back({last});
}

Outcome RedisPipeline::outcome_of_add(const Reply& reply) {
  if (reply.kind == Reply::Kind::text) return Outcome::confirmed();
  if (reply.kind == Reply::Kind::nil) {
    return Outcome::unavailable("stream_missing",
                                "The stream does not exist; create it with XGROUP CREATE and "
                                "MKSTREAM, or set create_stream.");
  }
  const auto& row = find_error(reply.text);
  auto outcome = row.outcome();
  if (connection_.in_cluster() && parse_redirection(reply.text, connection_.address())) {
    outcome.excerpt = reply.text;
  } else if (row.code == ErrorCode::primary_not_writable) {
    wrong_server_ = row.error("redis");
  }
  return outcome;
}

void RedisPipeline::take(const Reply& reply, std::vector<MessageOutcome>& answers) {
  const auto [command, attempt] = unanswered_.front();
  unanswered_.pop_front();
  if (command == Sent::wait) {
    gate_.on_wait(reply, answers);
  } else if (command == Sent::info) {
    gate_.on_info(reply, answers);
  } else if (command == Sent::hello) {
    if (gate_.on_hello(reply, answers)) wrong_server_ = find_error("READONLY ").error("redis");
  } else if (command == Sent::trial_exec) {
    has_transactions_ = reply.kind == Reply::Kind::array;
  } else if (command == Sent::exec) {
    take_exec(reply, answers);
  } else if (command == Sent::queued_add && reply.text == "QUEUED") {
    queued_.push_back(attempt);
  } else if (command != Sent::multi) {
    if (command == Sent::queued_add) run_refusal_ = outcome_of_add(reply);
    take_add(attempt, reply, answers);
  }
}

void RedisPipeline::take_exec(const Reply& reply, std::vector<MessageOutcome>& answers) {
  const auto queued = std::exchange(queued_, {});
  const auto refusal = std::exchange(run_refusal_, std::nullopt);
  if (reply.kind == Reply::Kind::array) {
    for (std::size_t place = 0; place < queued.size(); ++place)
      take_add(queued[place], reply[place], answers);
    return;
  }
  // Redis has run none of it. Unless the cause is the server's state, it is another entry.
  auto outcome = refusal ? *refusal : outcome_of_add(reply);
  if (outcome.kind != OutcomeKind::unavailable) {
    outcome = Outcome::unavailable("transaction_aborted", outcome.detail);
  }
  for (const auto attempt : queued)
    answers.push_back({attempt, outcome});
}

void RedisPipeline::take_add(AttemptId attempt, const Reply& reply,
                             std::vector<MessageOutcome>& answers) {
  auto outcome = outcome_of_add(reply);
  if (outcome.kind == OutcomeKind::confirmed && gate_.is_needed()) {
    gate_.hold(attempt);
  } else {
    answers.push_back({attempt, std::move(outcome)});
  }
}

/// A server keeps a backlog while it has replicas, and for an hour after it had one or was one.
bool may_be_demoted(const RedisOptions& options, std::string_view info) {
  return parse_replication(info).is_primary &&
         (lists_several_servers(options) ||
          info.find("repl_backlog_active:1") != std::string_view::npos);
}

/// Returns the state of a primary that has not been replaced, or nothing if it is not watched.
/// `check` warns where that is for lack of a permission.
Result<std::optional<Replication>> watch_primary(const RedisOptions& options, std::size_t turn,
                                                 Connection& connection) {
  const std::optional<Replication> unwatched;
  if (!options.wait_for_all_replicas || !(connection.in_cluster() || uses_sentinel(options)))
    return unwatched;
  const auto info =
      connection.call(replication_command(), Deadline::after(options.connect_timeout));
  auto state = parse_replication(info ? info->text : "");
  // A replaced node redirects, so no other one is asked. A proxy may hide the replication.
  if (connection.in_cluster() && (info || info.error().disposition != Disposition::retry))
    return state.is_primary ? std::optional(std::move(state)) : unwatched;
  const auto checked = info ? check_not_replaced(options, turn, state) : Result<void>(info.error());
  if (checked) return std::optional(std::move(state));
  if (is_withheld(checked.error().code)) return unwatched;
  auto error = checked.error();
  error.disposition = Disposition::retry;  // No message was sent, so none is in doubt.
  return error;
}

Result<std::unique_ptr<NodePipeline>> pipeline_on(Result<Connection> connection,
                                                  const RedisOptions& options, std::size_t turn) {
  if (!connection) return connection.error();
  const auto info = POSTRIDER_TRY(
      info_of_safe_server(options, *connection, Deadline::after(options.connect_timeout)));
  if (const auto state = parse_replication(info); connection->in_cluster() && state.is_primary &&
                                                  std::cmp_less(state.in_sync, options.replicas)) {
    return too_few_replicas();
  }
  auto watched = watch_primary(options, turn, *connection);
  if (!watched) return watched.error();
  ReplicaGate gate(options.replicas, std::move(watched).value(), may_be_demoted(options, info));
  return {std::make_unique<RedisPipeline>(options, std::move(connection).value(), std::move(gate))};
}

Result<std::unique_ptr<publisher::Pipeline>> open_pipeline(const RedisOptions& options,
                                                           const std::shared_ptr<KnownNodes>& nodes,
                                                           std::size_t turn) {
  POSTRIDER_TRY(broker::require_none(validate(options)));
  auto connection = POSTRIDER_TRY(connect_to_primary(options, *nodes, turn));
  const bool in_cluster = connection.in_cluster();
  const auto address = connection.address();
  auto pipeline = POSTRIDER_TRY(pipeline_on(std::move(connection), options, turn));
  if (!in_cluster) return {std::move(pipeline)};
  ClusterAccess access{[=] { return servers_of(options, *nodes); },
                       [=](const broker::ServerAddress& node) {
                         return pipeline_on(connect_to_node(options, *nodes, node), options, turn);
                       }};
  return make_cluster_pipeline(parse_stream(options).value(), std::move(access), address,
                               std::move(pipeline));
}

}  // namespace
}  // namespace redis

std::vector<std::string> validate(const RedisOptions& options) {
  auto faults = redis::faults_of(options);
  if (const auto key = redis::parse_stream(options); !key) faults.push_back(key.error().message);
  broker::check_count("replicas", options.replicas, 0, RedisOptions::most_replicas, faults);
  broker::check_timeout("replica_timeout", options.replica_timeout, faults);
  publisher::check_format(options.format, faults);
  broker::check_count("window", options.window, 1, Route::most_window, faults);
  return faults;
}

std::unique_ptr<Publisher> make_redis_publisher(RedisOptions options) {
  const PublisherTraits traits{.name = "redis",
                               .window = options.window,
                               .durable = false,
                               .detects_unroutable = !options.create_stream,
                               .takes_runs = true};
  return publisher::make_pipelined_publisher(
      traits, std::bind_front(redis::open_pipeline, std::move(options),
                              std::make_shared<redis::KnownNodes>()));
}

}  // namespace postrider
