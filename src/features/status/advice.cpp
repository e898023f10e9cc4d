#include "features/status/advice.hpp"

#include <algorithm>
#include <cstdint>
#include <ranges>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/timestamp_text.hpp"
#include "cli/table.hpp"
#include "features/common/route_lookup.hpp"
#include "features/events/held_events.hpp"
#include "features/events/incident_view.hpp"
#include "features/events/inspection.hpp"
#include "runtime/routes/stored_routes.hpp"
#include "values/job_check.hpp"
#include "values/saga_reply.hpp"
#include "values/subscriber.hpp"

namespace postrider::cli {
namespace {

constexpr std::int64_t max_held_events_read = 10'000;
constexpr std::int64_t max_advised_items = 10;

std::string remedy_of_reply(const std::string& type) {
  const auto job = harmless(std::string(job_awaiting_reply(type)));
  return fmt::format(
      "A saga waits for {0}, so do not discard it. If the saga is code that runs on this database, "
      "add [[routes]] to postrider.toml with name = \"{2}\", events = [\"{0}\"], job = \"{1}\", "
      "on_worker_death = \"retry\", max_deaths = 5 and the saga's queue, as in queue = "
      "\"default\". Otherwise, add a route that takes it to the saga. Then run or reload "
      "`postrider relay --loop`.",
      harmless(type), job, is_plain_name(type) ? type : "replies");
}

std::string remedy_of_events(const std::string& type_flags, bool has_routes) {
  return fmt::format(
      "Deploy a subscriber{} for them, or drop them with `postrider events discard{}`. Setting {} "
      "drops only the events that come later.",
      has_routes ? " or a route" : "", type_flags,
      has_routes ? "unrouted = \"discard\" under [relay]"
                 : "the worker's option unrouted to \"discard\"");
}

// The reasons for which the oldest item waits are usually those of the others.
std::string reasons_of_due_work(const Session& session, const std::string& route) {
  DeliveryFilter filter;
  filter.route = route;
  filter.status = DeliveryStatus::pending;
  filter.due = true;
  filter.limit = 1;
  const auto page =
      session.backend().operations()->deliveries(filter, std::nullopt, session.deadline());
  if (!page || page->deliveries.empty()) return {};
  const auto reasons = Inspection(session).reasons_of(page->deliveries.front());
  if (!reasons || reasons->empty()) return {};
  return fmt::format("\nThis is why the first due item of {} waits:{}", harmless(route),
                     reasons_text(*reasons));
}

// A retry cannot help a job whose type has gone to another subscriber. A replay knows only that
// subscriber's own jobs, so without a range it would repeat all that the former one has done.
std::string advice_on_moved_types(const Session& session, const std::string& route) {
  auto tables = tables_of(session);
  const auto types = tables.select<std::string, std::int64_t, Timestamp, Timestamp>(
      "advice_retired_types", {{":route", route}});
  if (!types || types->empty()) return {};
  const auto stored = runtime::read_stored_routes(tables);
  if (!stored) return {};
  const auto definitions = definitions_in_force(*stored);
  std::string text;
  for (const auto& [type, count, first, last] : *types | std::views::take(max_advised_items)) {
    for (const auto& other : definitions) {
      if (other.name == route && other.job && other.on_failed == OnFailed::halt) {
        text += fmt::format(
            "If nobody needs the waiting jobs of the type {}, first run `postrider job cancel "
            "--job {} --type {} --status pending`. Otherwise each of them halts its key again.\n",
            harmless(type), shell_word(other.job->job), shell_word(type));
      }
      if (other.name == route || !is_subscriber(other) || !matches(other, type)) continue;
      // Commands take a route's own name before that of a subscriber.
      const bool is_taken = std::ranges::contains(definitions, shown_name(other), &Route::name);
      text += fmt::format(
          "The {} takes the type {}. If it is to do this work now, run `postrider replay --route "
          "{} --type {} --since {} --until {}`, and then discard these dead letters.\n"
          "That range is meant for {}. Any other event in it is handled again, even if it was done "
          "before, so first count them with --dry-run. --aggregate narrows the replay.\n",
          harmless(route_in_words(other)), harmless(type),
          shell_word(is_taken ? other.name : shown_name(other)), shell_word(type),
          timestamp_text(first), timestamp_text(last), counted(count, "event"));
    }
  }
  return text.empty() ? text : "\n" + text;
}

}  // namespace

observe::Explanation explain_held_events(Tables& tables, std::int64_t count, Readers readers) {
  HeldTypes types;
  if (const auto events = read_held_events(tables, 0, max_held_events_read)) {
    for (const auto& event : *events)
      types.add(event.type);
  }
  const auto total = std::max(count, types.total());
  auto text = "No subscriber and no route matches " + counted(total, "held event");
  if (types.total() == 0) {
    text += ". `postrider events --state held` shows their types.";
  } else if (types.total() < total) {
    text += fmt::format(". The oldest {} have the types {}.", types.total(), types.text());
  } else {
    text += fmt::format(": {}.", types.text());
  }
  std::string flags = types.total() == 0 ? " --type TYPE" : "";
  std::vector<std::string> remedies;
  for (const auto& [type, events] : types.by_count() | std::views::take(max_advised_items)) {
    if (is_saga_reply(type)) {
      remedies.push_back(remedy_of_reply(type));
    } else {
      flags += " --type " + shell_word(type);
    }
  }
  if (!flags.empty())
    remedies.insert(remedies.begin(), remedy_of_events(flags, readers == Readers::relay));
  return {std::move(text), fmt::format("{}", fmt::join(remedies, " "))};
}

std::string repair_details(const Session& session, const std::vector<observe::Problem>& problems) {
  const auto late = std::ranges::find(problems, "delivery_late", &observe::Problem::code);
  auto text = late == problems.end() ? "" : reasons_of_due_work(session, late->route);
  std::set<std::string> subscribers;
  for (const auto& problem : problems) {
    if (problem.check == "failed" && problem.route.starts_with(subscriber_prefix))
      subscribers.insert(problem.route);
  }
  for (const auto& route : subscribers | std::views::take(max_advised_items))
    text += advice_on_moved_types(session, route);
  return text;
}

}  // namespace postrider::cli
