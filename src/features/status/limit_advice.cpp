#include "features/status/limit_advice.hpp"

#include <algorithm>
#include <cstdint>
#include <set>
#include <span>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/timestamp_text.hpp"
#include "cli/table.hpp"
#include "features/common/route_lookup.hpp"
#include "features/events/held_events.hpp"
#include "features/events/incident_view.hpp"
#include "features/events/inspection.hpp"
#include "features/status/status_view.hpp"
#include "runtime/routes/stored_routes.hpp"
#include "values/job_check.hpp"
#include "values/saga_reply.hpp"
#include "values/subscriber.hpp"

namespace postrider::cli {
namespace {

constexpr std::int64_t max_held_events_read = 10'000;
constexpr std::size_t max_advised_items = 10;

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

}  // namespace

std::string LimitAdvice::of_exceeded(std::string_view check) const {
  if (check == "due_age") return of_due_work();
  if (check == "failed") return of_dead_letters();
  if (check == "unrouted_age" && has_relay(status_) && total_of(status_).held == 0) {
    return "A process reads the events, but has not reached the oldest. See its log, and run "
           "`postrider doctor`.\n";
  }
  if (check == "overdue") {
    return "Attempts have passed their deadline, and no process has ended them. Start a worker "
           "for jobs, or a relay for other deliveries.\n";
  }
  if (check == "late_schedules" || check == "paused_schedules")
    return "`postrider schedule list` shows which schedules are late or paused.\n";
  std::string text;
  if (check != "paused_routes") return text;
  for (const auto& paused : status_.paused_routes) {
    const auto route = named(paused);
    text +=
        fmt::format("{} is paused. Run `postrider route resume {}`.\n", route.subject, route.word);
  }
  return text;
}

std::string LimitAdvice::of_held_events() const {
  if (total_of(status_).held == 0) return {};
  const auto [problem, remedy] = held();
  return fmt::format("{}\n{}\n", problem, remedy);
}

std::string LimitAdvice::of_missing_reader(const Console& console) const {
  if (has_relay(status_) || !needs_relay(status_, route_names(session_.settings()))) return {};
  const auto missing = readers();
  return fmt::format("{} {}\n",
                     console.styled(Style::yellow, std::string(missing_reader_text(missing))),
                     missing_reader_advice(missing));
}

void LimitAdvice::refine(std::vector<Finding>& findings) const {
  for (auto& finding : findings) {
    if (finding.code == "events_held") {
      auto [problem, remedy] = held();
      finding.what = std::move(problem);
      finding.fix = std::move(remedy);
    } else if (finding.code == "no_relay") {
      finding.fix = missing_reader_advice(readers());
    } else if (finding.code == "lease_lapsed" && readers() == Readers::workers) {
      finding.why = "The worker that read the events has crashed, or cannot reach the database.";
      finding.fix = "Start your application's worker, and check the end of the previous one's log.";
    }
  }
}

const StoredRoutes& LimitAdvice::stored() const {
  if (stored_) return *stored_;
  auto tables = tables_of(session_);
  const auto read = runtime::read_stored_routes(tables);
  return stored_.emplace(read ? *read : StoredRoutes());
}

Readers LimitAdvice::readers() const {
  return readers_of(!session_.settings().routes.empty(), stored());
}

LimitAdvice::Named LimitAdvice::named(const std::string& route) const {
  const auto word = shell_word(route);
  if (route == enqueue_route) return {"The application", word, "job list --by-cause"};
  const auto routes = known_routes(session_.settings(), stored());
  const auto name_of = [](const FoundRoute& each) { return each.route.name; };
  const auto found = std::ranges::find(routes, route, name_of);
  if (found == routes.end() || !found->route.job)
    return {"The route " + harmless(route), word, "dead list --route " + word};
  const auto& shown = shown_name(found->route);
  // Commands take a route's own name before that of a subscriber.
  const bool is_taken = std::ranges::find(routes, shown, name_of) != routes.end();
  return {"The " + route_in_words(found->route), is_taken ? word : shell_word(shown),
          fmt::format("job list --job {} --by-cause", shell_word(found->route.job->job))};
}

LimitAdvice::Held LimitAdvice::held() const {
  auto tables = tables_of(session_);
  HeldTypes types;
  if (const auto events = read_held_events(tables, 0, max_held_events_read)) {
    for (const auto& event : *events)
      types.add(event.type);
  }
  const auto total = std::max(total_of(status_).held, types.total());
  auto problem = "No subscriber and no route matches " + counted(total, "held event");
  if (types.total() == 0) {
    problem += ". `postrider events --state held` shows their types.";
  } else if (types.total() < total) {
    problem += fmt::format(". The oldest {} have the types {}.", types.total(), types.text());
  } else {
    problem += fmt::format(": {}.", types.text());
  }
  std::string flags = types.total() == 0 ? " --type TYPE" : "";
  auto frequent = types.by_count();
  frequent.resize(std::min(frequent.size(), max_advised_items));
  std::vector<std::string> remedies;
  for (const auto& [type, count] : frequent) {
    if (is_saga_reply(type)) {
      remedies.push_back(remedy_of_reply(type));
    } else {
      flags += " --type " + shell_word(type);
    }
  }
  if (!flags.empty())
    remedies.insert(remedies.begin(), remedy_of_events(flags, readers() == Readers::relay));
  return {std::move(problem), fmt::format("{}", fmt::join(remedies, " "))};
}

// The reasons for which the oldest item waits are usually those of the others.
std::string LimitAdvice::of_due_work() const {
  const auto oldest = std::ranges::max_element(status_.routes, {}, &DeliveryCounts::oldest_due_age);
  if (oldest == status_.routes.end()) return {};
  const auto route = named(oldest->route);
  auto text = fmt::format(
      "{} has work that has been due for {}. See `postrider deliveries --route {} --due`.\n",
      route.subject, age_text(oldest->oldest_due_age), route.word);
  DeliveryFilter filter;
  filter.route = oldest->route;
  filter.status = DeliveryStatus::pending;
  filter.due = true;
  filter.limit = 1;
  const auto page =
      session_.backend().operations()->deliveries(filter, std::nullopt, session_.deadline());
  if (!page || page->deliveries.empty()) return text;
  const auto reasons = Inspection(session_).reasons_of(page->deliveries.front());
  if (!reasons || reasons->empty()) return text;
  return fmt::format("{}This is why the first of them waits:{}", text, reasons_text(*reasons));
}

std::string LimitAdvice::of_dead_letters() const {
  std::string text;
  std::size_t advised = 0;
  for (const auto& counts : status_.routes) {
    if (counts.failed == 0) continue;
    if (++advised > max_advised_items) return text + "`postrider dead list` shows the others.\n";
    const auto route = named(counts.route);
    text += fmt::format(
        "{0} has {1}. `postrider {2}` shows why.\nFix the cause and run `postrider dead retry "
        "--route {3}`, or give up with `postrider dead discard --route {3}`.\n",
        route.subject, counted(counts.failed, "dead letter"), route.listing, route.word);
    text += of_moved_types(counts.route);
  }
  return text;
}

// A retry cannot help a job whose type has gone to another subscriber. A replay knows only that
// subscriber's own jobs, so without a range it would repeat all that the former one has done.
std::string LimitAdvice::of_moved_types(const std::string& route) const {
  if (!route.starts_with(subscriber_prefix)) return {};
  auto tables = tables_of(session_);
  const auto types = tables.select<std::string, std::int64_t, Timestamp, Timestamp>(
      "advice_retired_types", {{":route", route}});
  if (!types || types->empty()) return {};
  std::vector<std::string> dropped;
  for (const auto& row : *types)
    dropped.push_back(std::get<0>(row));
  std::set<std::string> lines;
  for (const auto& other : definitions_in_force(stored())) {
    if (other.name == route || !is_subscriber(other)) continue;
    for (const auto& [type, count, first, last] : *types) {
      if (!matches(other, type) || lines.size() >= max_advised_items) continue;
      const auto taker = named(other.name);
      lines.insert(fmt::format(
          "{} takes the type {}. If it is to do this work now, run `postrider replay --route {} "
          "--type {} --since {} --until {}`, and then discard these dead letters.\n"
          "That range is meant for {}. Any other event in it is handled again, even if it was done "
          "before, so first count them with --dry-run. --aggregate narrows the replay.\n",
          taker.subject, harmless(type), taker.word, shell_word(type), timestamp_text(first),
          timestamp_text(last), counted(count, "event")));
    }
  }
  return fmt::format("{}", fmt::join(lines, "")) + of_jobs_behind(route, dropped);
}

// With `halt`, each further job of such a type would fail in its turn, and halt its key again.
std::string LimitAdvice::of_jobs_behind(const std::string& route,
                                        const std::vector<std::string>& types) const {
  const auto definitions = definitions_in_force(stored());
  const auto own = std::ranges::find(definitions, route, &Route::name);
  if (own == definitions.end() || !own->job || own->on_failed != OnFailed::halt) return {};
  std::string text;
  for (const auto& type : std::span(types).first(std::min(types.size(), max_advised_items))) {
    text += fmt::format(
        "If nobody needs the waiting jobs of the type {}, first run `postrider job cancel --job {} "
        "--type {} --status pending`. Otherwise each of them halts its key again.\n",
        harmless(type), shell_word(own->job->job), shell_word(type));
  }
  return text;
}

}  // namespace postrider::cli
