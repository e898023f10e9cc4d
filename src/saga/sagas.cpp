// Finds the instance that a message is for, lets the core decide, and stores the change.
//
// Replies and timers need no receipt: the instance knows which it still waits for. Start events and
// signals have one.

#include <array>
#include <atomic>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <postrider/saga.hpp>

#include "base/digest.hpp"
#include "base/mutex.hpp"
#include "base/try.hpp"
#include "core/sagas/saga_decisions.hpp"
#include "saga/code_journal.hpp"
#include "saga/local_step.hpp"
#include "saga/saga_tables.hpp"
#include "values/cause.hpp"
#include "values/content_type_attribute.hpp"
#include "values/name_check.hpp"

namespace postrider {
namespace {

using saga_sql::SagaTables;

struct Registered {
  SagaDefinition definition;
  std::string fingerprint;
  std::string graph_json;
};

/// The versions of one saga, highest first.
using Versions = std::map<std::int64_t, Registered, std::greater<>>;

template <class T>
bool is_missing(const Result<T>& result) {
  return !result && result.error().code == ErrorCode::not_found;
}

bool is_saga_event(const Event& message, std::string_view suffix) {
  return message.type.starts_with("saga.") && message.type.ends_with(suffix);
}

/// Derived from the parent's command, so that no retry can make a second child.
std::string child_id(const Headers& command) {
  auto step = saga_header_of(command, saga_header::step);
  if (command.contains(saga_header::store)) step += "@" + command.at(saga_header::store);
  return core::derived_id(
      saga_header_of(command, saga_header::id), step,
      std::string("child/").append(saga_header_of(command, saga_header::round)));
}

/// Gives the payload of `message` to a function of the definition.
template <class T>
Result<T> read_payload(const Event& message,
                       const std::function<Result<T>(const FieldValue&)>& read) {
  const auto fields = json_codec().decode(message.payload);
  if (!fields) return fields.error();
  return core::guarded([&] { return read(*fields); });
}

Result<SagaResult> without_instance(const SagaGraph& graph, const Event& signal) {
  if (graph.if_missing == IfMissing::discard) return SagaResult::ignored;
  return Error{ErrorCode::not_found,
               graph.if_missing == IfMissing::wait ? Disposition::retry : Disposition::reject,
               fmt::format("no instance of saga '{}' has the key of this {}. Deliver it again once "
                           "the saga has started.",
                           graph.name, signal.type),
               "saga", ""};
}

/// Returns nothing for a value that W3C Trace Context does not require anybody to pass on.
std::optional<std::string> trace_header(const Headers& headers, std::string_view name) {
  constexpr std::size_t max_bytes = 512;
  auto value = saga_header_of(headers, name);
  if (value.empty() || value.size() > max_bytes || !check_text(name, value)) return std::nullopt;
  return value;
}

/// A second start event is a duplicate only if it has the data of the first.
Result<SagaResult> judge_second_start(SagaTables& tables, const SagaInstance& second) {
  if (!second.progress.input_hash) return SagaResult::duplicate;
  const auto first = POSTRIDER_TRY(tables.lock_by_key(second.saga, second.key));
  if (first.progress.input_hash.value_or(*second.progress.input_hash) == second.progress.input_hash)
    return SagaResult::duplicate;
  return Error{ErrorCode::key_reused, Disposition::reject,
               fmt::format("saga {} has this key, and was started with other input. Use a new key.",
                           first.id),
               "saga", ""};
}

/// `duplicate` when the key is taken. `input_hash` is that of a start event.
Result<SagaResult> create(SagaTables& tables, const Registered& registered,
                          const core::SagaStart& start, const Headers& headers,
                          const std::string& cause, std::optional<std::string> input_hash = {}) {
  const auto& graph = registered.definition.graph;
  if (auto same = tables.check_unchanged(graph, registered.fingerprint); !same) return same.error();
  const auto now = tables.current_time();
  if (!now) return now.error();
  auto change = core::start_saga(registered.definition, start, *now);
  if (!change) return change.error();
  change->instance.fingerprint = registered.fingerprint;
  auto& progress = change->instance.progress;
  progress.traceparent = trace_header(headers, "traceparent");
  if (progress.traceparent) progress.tracestate = trace_header(headers, "tracestate");
  if (!cause.empty()) progress.cause = cause;
  progress.input_hash = std::move(input_hash);
  const auto claimed = tables.claim_key(change->instance, graph.reuse_key);
  if (!claimed) return claimed.error();
  if (!*claimed) return judge_second_start(tables, change->instance);
  if (auto added = tables.add_graph(graph, registered.fingerprint, registered.graph_json); !added)
    return added.error();
  if (auto saved = tables.save(*change); !saved) return saved.error();
  return SagaResult::applied;
}

Result<SagaResult> answer_parent(SagaTables& tables, const ReplyAddress& parent,
                                 const SagaReply& reply) {
  if (auto written = tables.emit(reply_event(parent, reply)); !written) return written.error();
  return SagaResult::applied;
}

Result<SagaResult> start_child(SagaTables& tables, const Registered& child, const Event& command) {
  const auto parent = reply_address(command.headers);
  if (!parent) return parent.error();
  const auto saga_data = json_codec().decode(command.payload);
  if (!saga_data) return saga_data.error();
  const auto id = child_id(command.headers);
  const auto first = tables.claim_receipt(child.definition.graph.name, id, {});
  if (!first) return first.error();
  if (!*first) return SagaResult::duplicate;
  auto created = create(tables, child, {id, *saga_data, *parent}, command.headers, {});
  if (!created || *created == SagaResult::applied) return created;
  return answer_parent(tables, *parent, {AnswerKind::refused, "key_taken"});
}

/// Returns whether the timer was set again, because its command has left late or not at all.
Result<bool> extend_timeout(SagaTables& tables, const SagaInstance& instance,
                            const SagaInput& input) {
  const auto* const timer = core::find_timer(instance, input);
  if (timer == nullptr || !timer->command) return false;
  const auto left_at = POSTRIDER_TRY(tables.departure_of(timer->command->event_id));
  const auto now = POSTRIDER_TRY(tables.current_time());
  auto change = core::extend_timeout(instance, *timer, left_at, now);
  if (change) POSTRIDER_TRY(tables.save(*change));
  return change.has_value();
}

/// Marks the second pass of a timer; see `must_queue_again`.
constexpr const char* requeued_header = "saga-timer-requeued";

/// A relay sends due timers before it reads new events, so a timer can overtake a reply or signal
/// that was committed in time. A timer that would end a wait is therefore written to the end of the
/// outbox once more, and takes effect when it returns behind everything that was committed before.
/// This applies to timers that come straight from a relay, which are those that have a `seq`.
bool must_queue_again(const Event& message, const SagaInstance& instance, const SagaInput& input) {
  if (message.seq == Seq() || message.headers.contains(requeued_header)) return false;
  const auto* const timer = core::find_timer(instance, input);
  return timer != nullptr &&
         (timer->kind == TimerKind::timeout || timer->kind == TimerKind::deadline);
}

Result<SagaResult> queue_again(SagaTables& tables, const Event& timer) {
  NewEvent again;
  again.type = timer.type;
  again.payload = std::string("{}");
  for (const auto* name : {saga_header::id, saga_header::generation})
    again.headers[name] = saga_header_of(timer.headers, name);
  again.headers[requeued_header] = std::string("true");
  if (auto written = tables.emit(again); !written) return written.error();
  return SagaResult::held;
}

}  // namespace

class Sagas::Impl {
 public:
  explicit Impl(const Clock& clock) : clock_(clock), ids_(clock, *random_) {}

  Result<void> add(SagaDefinition definition) {
    const auto graph = definition.graph;
    auto faults = validate(definition);
    if (find(graph.name, graph.version) != nullptr) {
      faults.push_back(fmt::format("saga '{}' has a version {} already. Raise the version.",
                                   graph.name, graph.version));
    }
    if (!faults.empty()) {
      return Error{ErrorCode::config_invalid, Disposition::stop,
                   fmt::format("{}", fmt::join(faults, " ")), "saga", ""};
    }
    sagas_[graph.name][graph.version] = {std::move(definition), fingerprint(graph), to_json(graph)};
    return {};
  }

  Result<std::string> start(const SagaTransaction& transaction, const SagaGraph& graph,
                            const FieldValue& saga_data) {
    const auto* const registered = find(graph.name, graph.version);
    if (registered == nullptr) {
      return Error{ErrorCode::not_found, Disposition::stop,
                   fmt::format("version {} of saga '{}' is not registered. Add it first.",
                               graph.version, graph.name),
                   "saga", ""};
    }
    SagaTables tables(transaction, clock_);
    auto id = next_id();
    Headers trace;
    TraceScope::inject(trace);
    const auto created = create(tables, *registered, {id, saga_data}, trace, TraceScope::cause());
    if (!created) return created.error();
    if (*created == SagaResult::applied) return id;
    return Error{ErrorCode::already_exists, Disposition::reject,
                 fmt::format("an instance of saga '{}' has this key. Use another key.", graph.name),
                 "saga", ""};
  }

  Result<SagaResult> handle(const SagaTransaction& transaction, const Event& message) {
    if (message.headers.contains(saga_header::replay)) return SagaResult::ignored;
    SagaTables tables(transaction, clock_);
    if (is_saga_event(message, ".timer"))
      return on_addressed(tables, message, core::timer_input(message.headers));
    if (is_saga_event(message, ".reply"))
      return on_addressed(tables, message, core::reply_input(message.headers, message.payload));
    if (is_saga_event(message, ".local") || is_saga_event(message, ".local_undo"))
      return on_local(transaction, tables, message);
    auto overall = SagaResult::ignored;
    for (const auto& [name, versions] : sagas_) {
      auto result = on_event(tables, versions, message);
      if (!result) return result;
      if (overall != SagaResult::applied && *result != SagaResult::ignored) overall = *result;
    }
    return overall;
  }

  std::atomic<std::int64_t>& counter(SagaResult result) {
    return counts_[static_cast<std::size_t>(result)];
  }

 private:
  Result<SagaResult> on_addressed(SagaTables& tables, const Event& message,
                                  const SagaInput& input) {
    const bool is_timer = input.kind == SagaInputKind::timer;
    const auto id = saga_header_of(message.headers, saga_header::id);
    if (id.empty() || input.subject.empty()) {
      return core::invalid_saga_message(fmt::format(
          "{} needs the headers {} and {}. Pass them on unchanged.", message.type, saga_header::id,
          is_timer ? saga_header::generation : saga_header::command_id));
    }
    auto instance = tables.lock(id);
    if (is_missing(instance)) return is_timer ? SagaResult::stale_timer : SagaResult::ignored;
    if (is_timer && instance && POSTRIDER_TRY(extend_timeout(tables, *instance, input)))
      return SagaResult::held;
    if (is_timer && instance && must_queue_again(message, *instance, input))
      return queue_again(tables, message);
    return deliver(tables, std::move(instance), input);
  }

  Result<SagaResult> on_local(const SagaTransaction& transaction, SagaTables& tables,
                              const Event& command) {
    const auto address = reply_address(command.headers);
    if (!address) return address.error();
    auto instance = tables.lock(address->saga_id);
    if (is_missing(instance)) return SagaResult::ignored;
    if (!instance) return instance.error();
    // Without the definition this answer parks the instance, which retries the step later.
    SagaInput input{SagaInputKind::reply, address->command_id, {AnswerKind::unknown, "not_run"}};
    if (const auto* const definition = definition_of(*instance).definition) {
      const auto reply = saga_sql::run_local_step(transaction, *definition, *instance, command);
      if (!reply) return reply.error();
      if (!*reply) return SagaResult::late;
      input.content = **reply;
    }
    return deliver(tables, std::move(instance), input);
  }

  Result<SagaResult> on_event(SagaTables& tables, const Versions& versions, const Event& message) {
    const auto& newest = versions.begin()->second;
    const auto& graph = newest.definition.graph;
    if (message.type.empty()) return SagaResult::ignored;
    if (message.type == graph.started_by) return on_start(tables, newest, message);
    if (message.type == saga_event_type(graph.name, "start"))
      return start_child(tables, newest, message);
    if (message.type == saga_event_type(graph.name, "undo"))
      return undo_child(tables, graph, message);
    for (const auto& [version, registered] : versions) {
      const auto& definition = registered.definition;
      if (const auto& keys = definition.process.keys; keys.contains(message.type))
        return on_signal(tables, definition.graph, keys.at(message.type), message);
      for (std::size_t i = 0; i < definition.steps.size(); ++i) {
        if (definition.graph.steps[i].signal != message.type) continue;
        return on_signal(tables, definition.graph, definition.steps[i].signal_key, message);
      }
    }
    return SagaResult::ignored;
  }

  Result<SagaResult> on_start(SagaTables& tables, const Registered& registered,
                              const Event& message) {
    const auto saga_data = read_payload(message, registered.definition.start);
    if (!saga_data) return saga_data.error();
    const auto first = claim(tables, registered.definition.graph, message);
    if (!first) return first.error();
    if (!*first) return SagaResult::duplicate;
    const ContentHash hash{sha256({POSTRIDER_TRY(json_codec().encode(*saga_data))})};
    return create(tables, registered, {next_id(), *saga_data}, message.headers,
                  cause_of(message.headers, message.aggregate), to_string(hash).substr(0, 16));
  }

  Result<SagaResult> on_signal(SagaTables& tables, const SagaGraph& graph, const SagaKeyOf& key_of,
                               const Event& message) {
    const auto key = read_payload(message, key_of);
    if (!key) return key.error();
    const auto first = claim(tables, graph, message);
    if (!first) return first.error();
    if (!*first) return SagaResult::duplicate;
    auto instance = tables.lock_by_key(graph.name, *key);
    if (is_missing(instance)) return without_instance(graph, message);
    return deliver(tables, std::move(instance),
                   {SagaInputKind::signal, message.type, {AnswerKind::ok, "", message.payload}});
  }

  Result<SagaResult> undo_child(SagaTables& tables, const SagaGraph& graph, const Event& command) {
    const auto parent = reply_address(command.headers);
    if (!parent) return parent.error();
    const auto id = child_id(command.headers);
    // Taking the start's receipt bars a start that this undo has overtaken.
    if (const auto barred = tables.claim_receipt(graph.name, id, {}); !barred)
      return barred.error();
    auto instance = tables.lock(id);
    if (is_missing(instance)) return answer_parent(tables, *parent, {AnswerKind::ok});
    return deliver(tables, std::move(instance), {SagaInputKind::undo, parent->command_id});
  }

  Result<SagaResult> deliver(SagaTables& tables, Result<SagaInstance> instance,
                             const SagaInput& input) {
    if (!instance) return instance.error();
    if (saga_sql::is_code(*instance)) {
      if (input.kind != SagaInputKind::reply) return SagaResult::ignored;
      return saga_sql::CodeJournal(tables).store_reply(*instance, input.subject, input.content);
    }
    const auto now = tables.current_time();
    if (!now) return now.error();
    const auto lookup = definition_of(*instance);
    auto change = core::deliver(lookup, std::move(instance).value(), input, *now);
    if (!change) return change.error();
    if (change->result == SagaResult::applied || change->result == SagaResult::held ||
        !change->history.empty() || !change->events.empty()) {
      if (auto saved = tables.save(*change); !saved) return saved.error();
    }
    return change->result;
  }

  static Result<bool> claim(SagaTables& tables, const SagaGraph& graph, const Event& message) {
    if (message.id == EventId()) {
      return core::invalid_saga_message(
          "the event has no id, so its duplicates cannot be recognised. Set the id.");
    }
    auto content = message;
    content.content_type = hashed_content_type(message);
    return tables.claim_receipt(graph.name, message.id.value().to_string(), content_hash(content));
  }

  [[nodiscard]] core::DefinitionLookup definition_of(const SagaInstance& instance) const {
    const auto* const registered = find(instance.saga, instance.version);
    if (registered == nullptr) return {nullptr, "unknown_version"};
    if (registered->fingerprint != instance.fingerprint ||
        registered->definition.steps.size() != instance.progress.steps.size()) {
      return {nullptr, "definition_changed"};
    }
    return {&registered->definition};
  }

  [[nodiscard]] const Registered* find(const std::string& name, std::int64_t version) const {
    const auto versions = sagas_.find(name);
    if (versions == sagas_.end() || !versions->second.contains(version)) return nullptr;
    return &versions->second.at(version);
  }

  std::string next_id() {
    const MutexLock lock(mutex_);
    return ids_.next().to_string();
  }

  const Clock& clock_;
  std::map<std::string, Versions> sagas_;
  std::array<std::atomic<std::int64_t>, static_cast<std::size_t>(SagaResult::ignored) + 1>
      counts_{};
  Mutex mutex_;
  std::unique_ptr<Random> random_ = system_random();
  IdGenerator ids_ POSTRIDER_GUARDED_BY(mutex_);
};

Sagas::Sagas(const Clock& clock) : impl_(std::make_unique<Impl>(clock)) {}
Sagas::~Sagas() = default;
Sagas::Sagas(Sagas&&) noexcept = default;
Sagas& Sagas::operator=(Sagas&&) noexcept = default;

Result<void> Sagas::add(SagaDefinition definition) {
  return impl_->add(std::move(definition));
}

Result<std::string> Sagas::start(const SagaTransaction& transaction, const SagaGraph& graph,
                                 const FieldValue& saga_data) const {
  return impl_->start(transaction, graph, saga_data);
}

Result<SagaResult> Sagas::handle(const SagaTransaction& transaction, const Event& message) const {
  auto result = impl_->handle(transaction, message);
  if (result) ++impl_->counter(*result);
  return result;
}

std::int64_t Sagas::count(SagaResult result) const noexcept {
  return impl_->counter(result);
}

}  // namespace postrider
