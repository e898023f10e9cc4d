#include "application/subscriptions.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <algorithm>
#include <postrider/saga/received.hpp>
#include <string_view>
#include <utility>
#include "application/middleware.hpp"
#include "base/digest.hpp"
#include "base/try.hpp"
#include "client/lending.hpp"
#include "runtime/subscribers/subscriber_jobs.hpp"
#include "values/handler_receipts.hpp"

namespace postrider::app_parts {
namespace {

/// A consumer's name may be longer than a route's, and have other characters.
std::string app_name(const std::string& consumer) {
  if (consumer.empty() || consumer == unnamed_app) return unnamed_app;
  const bool fits =
      consumer.size() <= 50 &&
      consumer.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-.") == std::string::npos;
  return "app." +
         (fits ? consumer : fmt::format("{:02x}", fmt::join(sha256({consumer}), "")).substr(0, 16));
}

std::set<std::string> types_in(const std::map<std::string, Effect>& effects) {
  std::set<std::string> types;
  for (const auto& [type, effect] : effects)
    types.insert(type);
  return types;
}

}  // namespace

Subscriptions::Subscriptions(HandlerConnections& connections, SharedTransactions& of_jobs,
                             const runtime::Session& session)
    : connections_(connections),
      of_jobs_(of_jobs),
      session_(session),
      settings_(session.settings().receive),
      name_(app_name(settings_.consumer)) {
  orchestrator_.apply = [this](void*, const Transaction& tx, const Event& event) {
    const SagaTransaction& joined = tx;
    static_cast<void>(sagas_.handle(OrchestratorTransaction{joined, event}, event).value());
    return JobOutcome::done();
  };
}

void Subscriptions::copy_handlers(const Subscriptions& all) {
  messages_ = all.messages_;
  commands_ = all.commands_;
  orchestrator_ = all.orchestrator_;
  saga_events_ = all.saga_events_;
}

void Subscriptions::add_message(const std::string& type, Effect effect) {
  add(messages_, type, std::move(effect));
}

void Subscriptions::add_command(const std::string& type, Effect effect) {
  add(commands_, type, std::move(effect));
}

void Subscriptions::add_reply(const std::string& type, Effect effect) {
  add(commands_, type, std::move(effect));
  saga_events_.insert(type);
}

void Subscriptions::add_saga(SagaDefinition definition) {
  const auto graph = definition.graph;
  sagas_.add(std::move(definition)).value();
  saga_events_.insert({saga_event_type(graph.name, "*"), graph.started_by});
  for (const auto& step : graph.steps)
    saga_events_.insert(step.signal);
  if (graph.process)
    saga_events_.insert(graph.process->events.begin(), graph.process->events.end());
  saga_events_.erase("");
}

std::vector<Route> Subscriptions::routes(bool has_broker) const {
  std::vector<Route> all;
  if (!has_broker && !messages_.empty())
    all.push_back(route_for(message_job(), types_in(messages_)));
  auto types = saga_events_;
  if (!has_broker || !types.empty()) types.merge(types_in(commands_));
  if (!types.empty()) all.push_back(route_for(saga_job(), types));
  return all;
}

JobOutcome Subscriptions::run_message(const Event& event) const {
  const auto* const effect = message_handler(event.type);
  if (effect == nullptr) return runtime::without_handler(session_, message_job(), event.type);
  const auto consumer = name() == unnamed_app ? message_job() : settings_.consumer;
  return of_jobs_.apply_job(event.type, *effect, event,
                            client::receipt_of(consumer, event, settings_.source));
}

JobOutcome Subscriptions::run_saga(const Event& event) const {
  const auto* const effect = saga_handler(event.type);
  return effect == nullptr ? runtime::without_handler(session_, saga_job(), event.type)
                           : of_jobs_.apply_job(event.type, *effect, event);
}

// The receipt ends all attempts, so the sagas come first. They recognise a repetition themselves.
Result<JobOutcome> Subscriptions::receive(const receive::Delivery& delivery,
                                          SharedTransactions& shared) const {
  auto event = saga_message(delivery.event);
  event.aggregate_version = delivery.event.aggregate_version;
  const auto* const for_saga = saga_handler(event.type);
  const auto* const for_message = message_handler(event.type);
  if (for_saga == nullptr && for_message == nullptr) return JobOutcome::fail(job_code::no_handler);
  const TraceScope trace(event.headers, event.aggregate);
  auto outcome = for_saga != nullptr ? connections_.apply(*for_saga, event) : JobOutcome::done();
  if (for_saga == nullptr) {
    outcome = POSTRIDER_TRY(apply_with_receipt(*for_message, event, delivery, shared));
  } else if (for_message != nullptr && outcome.kind == JobOutcome::Kind::done) {
    outcome = connections_.apply(*for_message, event, delivery.identity);
  }
  if (outcome.code == job_code::database_failed) return receive::try_again();
  if (outcome.code == job_code::invalid_payload) {
    outcome.kind = JobOutcome::Kind::retry;
    outcome.delay.reset();
  }
  return outcome;
}

/// Tells the receiver that it need not look for the receipt itself, before or afterwards.
Result<JobOutcome> Subscriptions::apply_with_receipt(const Effect& effect, const Event& event,
                                                     const receive::Delivery& delivery,
                                                     SharedTransactions& shared) {
  bool has_begun = false;
  const auto noting_begin = [&](void* handle, const Transaction& tx, const Event& message) {
    has_begun = true;
    return effect.apply(handle, tx, message);
  };
  auto outcome = shared.apply({effect.connector, noting_begin}, event, delivery);
  if (outcome.kind == JobOutcome::Kind::done) {
    outcome.code = receipt_written_code;
  } else if (delivery.may_share && !has_begun && outcome.code == to_string(ErrorCode::conflict)) {
    return receive::try_again();  // The receiver's own check then finds an id with other content.
  }
  return outcome;
}

void Subscriptions::add(Effects& effects, const std::string& type, Effect effect) const {
  connections_.check(effect.connector);
  if (type != "*" && type.ends_with('*'))
    throw Exception(runtime::config_error("a handler cannot have the pattern '" + type +
                                          "'. Name one type, or '*' for all."));
  if (!effects.emplace(type, std::move(effect)).second)
    throw Exception(runtime::config_error("the type '" + type +
                                          "' has two handlers. Call one from the other."));
}

Route Subscriptions::route_for(const std::string& job, const std::set<std::string>& types) const {
  JobPolicy policy;
  policy.job = job;
  policy.queue = name();
  policy.on_worker_death = OnWorkerDeath::retry;
  // A saga may wait for a later event of the same aggregate, so only messages keep their order.
  if (policy.job == message_job()) policy.serial_key = "{aggregate_type}/{aggregate_id}";
  auto route = job_route(job, {types.begin(), types.end()}, policy, Order::none);
  if (!settings_.halt_on_failure) route.on_failed = OnFailed::skip;
  route.retry_delays = settings_.retry_delays;
  route.timeout = settings_.timeout;
  return route;
}

const Effect* Subscriptions::message_handler(const std::string& type) const {
  auto found = messages_.find(type);
  if (found == messages_.end()) found = messages_.find("*");
  return found == messages_.end() ? nullptr : &found->second;
}

const Effect* Subscriptions::saga_handler(const std::string& type) const {
  if (const auto found = commands_.find(type); found != commands_.end()) return &found->second;
  const bool is_known = std::ranges::any_of(saga_events_, [&](std::string_view each) {
    return each.ends_with('*') ? type.starts_with(each.substr(0, each.size() - 1)) : each == type;
  });
  return is_known ? &orchestrator_ : nullptr;
}

}  // namespace postrider::app_parts
