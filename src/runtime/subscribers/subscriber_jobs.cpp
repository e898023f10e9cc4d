#include "runtime/subscribers/subscriber_jobs.hpp"

#include <algorithm>
#include <iterator>
#include <ranges>
#include <utility>

#include <postrider/handlers.hpp>

#include "core/routes/registration.hpp"
#include "runtime/routes/stored_routes.hpp"
#include "tables/backlog_tables.hpp"
#include "values/subscriber.hpp"

namespace postrider::runtime {

namespace {

JobOutcome type_is_retired() {
  return JobOutcome::fail(
      "handler_retired",
      "no version of this app handles the event's type any more. Restore the handler and retry the "
      "job, or run `postrider check`, which names the other repairs.");
}

/// While a retired subscriber is stored, a worker of the former version may still take the job.
JobOutcome without_retired_handler(const Session& session, const std::string& route,
                                   const std::string& type) {
  auto tables = tables_of(session);
  const auto stored = read_stored_routes(tables);
  return stored && !is_stored_route(*stored, route) ? type_is_retired()
                                                    : without_handler(session, route, type);
}

/// An event that the subscriber excludes must not hold up those that it asks for. If the change
/// fails, the dead letter does so until an operator discards it.
JobOutcome stepping_aside(const Session& session, const std::string& route, Seq seq,
                          JobOutcome outcome) {
  if (outcome.code != type_is_retired().code) return outcome;
  static_cast<void>(transact(session, [&](Tables& tables) -> Result<void> {
    POSTRIDER_TRY(give_owed_jobs_rows(tables, {{route, {seq.value()}}}));
    return tables.execute_queued("places_let_pass", {{":seq", seq.value()}, {":route", route}});
  }));
  return outcome;
}

}  // namespace

// No process will come for a type that nobody asks for, and its job delays the aggregate's others.
JobOutcome without_handler(const Session& session, const std::string& route,
                           const std::string& type) {
  auto tables = tables_of(session);
  const auto stored = read_stored_routes(tables);
  const auto asks = [&](const Route& each) { return each.name == route && matches(each, type); };
  const bool is_being_renamed =
      stored && route.starts_with(subscriber_prefix) && !is_stored_route(*stored, route);
  if (stored && !is_being_renamed && std::ranges::none_of(definitions_in_force(*stored), asks))
    return type_is_retired();
  auto outcome = JobOutcome::snooze(Handlers::no_handler_delay);
  outcome.code = job_code::no_handler;
  outcome.detail =
      route.starts_with(subscriber_prefix)
          ? "only another version of this subscriber takes the event's type. Start it, or if it is "
            "withdrawn, run `postrider route forget ROUTE --type TYPE`."
          : "this app has no handler for the event's type";
  return outcome;
}

void SubscriberJobs::finish(const std::vector<Route>& retired) {
  finishing_ = retired;
  follow({}, {});
}

void SubscriberJobs::follow(const std::vector<Route>& subscribers, const RouteRegistry& registry) {
  std::map<std::string, Route> found;
  for (const auto& route : subscribers) {
    found[route.name] = route;
    for (const auto& name : core::other_names_of(registry, route))
      found.try_emplace(name, route);
  }
  std::vector<std::string> names;
  std::ranges::transform(finishing_, std::back_inserter(names), &Route::name);
  names.append_range(std::views::keys(found));
  {
    const MutexLock lock(mutex_);
    by_any_name_ = std::move(found);
  }
  reserved_.set_routes(std::move(names));
}

DivertedJob SubscriberJobs::fit(Task& task) {
  if (!task.event || !is_subscriber(task.job)) return nullptr;
  const auto retired = std::ranges::find(finishing_, task.job.route, &Route::name);
  if (retired != finishing_.end() && !matches(*retired, task.event->type)) {
    return [&session = session_, route = task.job.route, type = task.event->type,
            seq = task.event->seq] {
      return stepping_aside(session, route, seq, without_retired_handler(session, route, type));
    };
  }
  const MutexLock lock(mutex_);
  const auto found = by_any_name_.find(task.job.route);
  if (found == by_any_name_.end()) return nullptr;
  const auto& own = found->second;
  if (!matches(own, task.event->type)) {
    return [&session = session_, route = task.job.route, type = task.event->type,
            seq = task.event->seq] {
      return stepping_aside(session, route, seq, without_handler(session, route, type));
    };
  }
  task.job.route = own.name;
  task.job.job = own.job->job;
  return nullptr;
}

}  // namespace postrider::runtime
