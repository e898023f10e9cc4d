#include "features/routes/subscribers.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/routes/places.hpp"
#include "features/common/fields.hpp"
#include "features/common/readers.hpp"
#include "features/common/route_lookup.hpp"
#include "features/routes/blocked_keys.hpp"
#include "runtime/routes/registry_tables.hpp"
#include "runtime/routes/stored_routes.hpp"
#include "values/subscriber.hpp"

namespace postrider::cli {
namespace {

using observe::JobFlow;
using observe::SubscriberState;

/// A process is known by its name, a hyphen and the id of its start.
std::string without_start_id(const std::string& process) {
  constexpr std::size_t id_bytes = 36;
  const auto name_bytes = process.size() - std::min(process.size(), id_bytes + 1);
  const bool has_id = name_bytes > 0 && Uuid::parse(process.substr(name_bytes + 1));
  return has_id ? process.substr(0, name_bytes) : process;
}

Result<void> add_subscriber_workers(Tables& tables, std::vector<SubscriberState>& subscribers) {
  const auto registry = runtime::read_registry(tables);
  if (!registry && !is_table_unavailable(registry.error())) return registry.error();
  if (!registry) return {};
  for (auto& subscriber : subscribers) {
    std::set<std::string> processes;
    for (const auto* const holder : core::holders_of(*registry, subscriber.route))
      processes.insert(holder->process);
    subscriber.workers.emplace();
    for (const auto& process : processes)
      subscriber.workers->push_back(without_start_id(process));
  }
  return {};
}

/// While no process reads the events, it is not known whose they are.
std::optional<milliseconds> age_of_unread_events(const Status& status) {
  auto unread = status.events.unrouted;
  for (const auto& counts : status.routes)
    unread -= counts.held;
  const auto is_read = [](const PartitionState& each) { return each.remaining.has_value(); };
  if (unread <= 0 || std::ranges::any_of(status.partitions, is_read)) return std::nullopt;
  return status.events.oldest_unrouted_age;
}

void add_subscriber_counts(const Status& status, const observe::BlockedWork& work,
                           SubscriberState& subscriber) {
  const auto counts = std::ranges::find(status.routes, subscriber.route, &DeliveryCounts::route);
  if (counts != status.routes.end()) {
    const auto ready = work.ready_of(*counts);
    subscriber.ready = ready.due;
    subscriber.blocked = counts->due - ready.due;
    subscriber.delayed = counts->delayed;
    subscriber.running = counts->dispatched;
    subscriber.failed = counts->failed;
    subscriber.lag = ready.oldest_due_age;
  }
  for (const auto& blockage : work.blockages) {
    if (blockage.route != subscriber.route) continue;
    subscriber.blocked_keys += blockage.keys;
    subscriber.is_halted = subscriber.is_halted || blockage.is_halted;
  }
  if (!subscriber.is_absent()) return;
  subscriber.lag = std::max(subscriber.lag, age_of_unread_events(status));
  subscriber.is_unattended = !subscriber.is_paused && subscriber.lag.has_value();
}

Fields subscriber_fields(const SubscriberState& subscriber) {
  const auto state = subscriber_state_of(subscriber);
  const bool has_stopped = subscriber.is_unattended || subscriber.is_halted || state == "behind";
  const auto alarm = has_stopped ? Style::red : Style::yellow;
  const auto workers = subscriber.workers.value_or(std::vector<std::string>());
  const auto joined = [](const auto& words) { return fmt::format("{}", fmt::join(words, ", ")); };
  Fields fields;
  fields.add("name", subscriber.name).labelled("subscriber");
  fields.add("route", subscriber.route);
  fields.add("state", state).styled(state == "active" ? Style::green : alarm);
  fields.add("types", subscriber.types).shown_as(joined(subscriber.types));
  fields.add("queue", subscriber.queue);
  fields.add("workers", subscriber.workers)
      .shown_as(subscriber.workers ? std::to_string(workers.size()) : "-")
      .detailed_as(workers.empty() ? "none" : joined(workers));
  fields.add("unattended", subscriber.is_unattended).not_in_details();
  fields.add("ready", subscriber.ready);
  fields.add("blocked", subscriber.blocked).styled(subscriber.blocked > 0 ? alarm : Style::plain);
  fields.add("blocked_keys", subscriber.blocked_keys).labelled("blocked keys");
  fields.add("delayed", subscriber.delayed).add("running", subscriber.running);
  fields.add("failed", subscriber.failed).styled(subscriber.failed > 0 ? Style::red : Style::plain);
  fields.add("lag_ms", subscriber.lag).shown_as(age_text(subscriber.lag)).labelled("behind");
  return fields;
}

}  // namespace

Result<JobFlow> read_job_flow(Tables& tables, const config::Settings& settings,
                              const Status& status) {
  // These share their round trips.
  const auto is_of_subscribers = [](const auto& name) {
    return name.starts_with(subscriber_prefix);
  };
  auto blocked =
      read_blocked_work(tables, std::ranges::any_of(status.paused_routes, is_of_subscribers));
  auto stored = POSTRIDER_TRY(runtime::read_stored_routes(tables));
  JobFlow flow;
  for (const auto& [route, configured] : known_routes(settings, stored)) {
    if (configured == nullptr && !is_subscriber(route))
      flow.unconfigured_routes.push_back({route.name, route.job.has_value()});
  }
  for (const auto& route : stored[subscribers_owner].routes) {
    if (!route.job || !is_subscriber(route)) continue;
    flow.subscribers.push_back({route.job->job, route.name, route.job->queue, route.events});
    flow.subscribers.back().is_paused = std::ranges::count(status.paused_routes, route.name) > 0;
  }
  std::ranges::sort(flow.subscribers, {}, &SubscriberState::name);
  if (!flow.subscribers.empty()) POSTRIDER_TRY(add_subscriber_workers(tables, flow.subscribers));
  flow.blocked = POSTRIDER_TRY(std::move(blocked));
  for (auto& subscriber : flow.subscribers) {
    add_subscriber_counts(status, flow.blocked, subscriber);
    subscriber.is_behind = subscriber.lag > settings.alerts.max_due_age;
  }
  flow.has_only_subscribers = readers_of(!settings.routes.empty(), stored) == Readers::workers;
  return flow;
}

std::string subscriber_state_of(const SubscriberState& subscriber) {
  if (subscriber.is_paused) return "paused";
  if (subscriber.is_absent()) return "absent";
  if (subscriber.blocked_keys > 0) return "blocked";
  if (subscriber.is_behind) return "behind";
  return subscriber.failed > 0 ? "failing" : "active";
}

nlohmann::ordered_json subscriber_json(const SubscriberState& subscriber) {
  return subscriber_fields(subscriber).json();
}

std::string subscriber_details(const SubscriberState& subscriber, const Console& console) {
  return subscriber_fields(subscriber).details(console);
}

std::string subscribers_text(const std::vector<SubscriberState>& subscribers,
                             const Console& console) {
  if (subscribers.empty()) return {};
  return "\n" + rows_table(subscribers, subscriber_fields,
                           {"name AS subscriber", "state", "workers", "ready", "blocked", "failed",
                            "lag_ms AS behind", "queue", "types", "route"},
                           console.fitting_tables());
}

}  // namespace postrider::cli
