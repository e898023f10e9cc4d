#include "runtime/routes/route_places.hpp"

#include <algorithm>
#include <bit>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "config/duration.hpp"

namespace postrider::runtime {
namespace {

/// A pause in which no relay ran counts only this much, so that no route lapses after a long outage
/// or a restore merely because another relay starts first.
constexpr milliseconds max_counted_pause = std::chrono::hours(1);
/// How long two versions of a service are expected to run beside each other at most.
constexpr milliseconds max_deployment_time = std::chrono::hours(1);
/// It bounds how long a stop waits for a silent database.
constexpr milliseconds absence_read_timeout{1000};

/// Returns the number of discarded events. A route that has moved to another owner keeps them.
Result<std::int64_t> lapse_route(Tables& tables, StoredRoutes& stored, const std::string& owner,
                                 const std::string& name, const config::Settings& settings) {
  std::erase_if(stored[owner].routes, [&](const Route& route) { return route.name == name; });
  const Operator who{settings.relay.name, "no process has had the route for " +
                                              config::duration_text(settings.removed_routes)};
  POSTRIDER_TRY(tables.audit(who, "route_lapse", name, ""));
  if (is_stored_route(stored, name)) return std::int64_t{0};
  return discard_owed(tables, name, who);
}

}  // namespace

Result<std::vector<std::string>> unserved_routes(Tables& tables) {
  if (POSTRIDER_TRY(tables.first<std::int64_t>("places_granted")) != 1)
    return std::vector<std::string>();
  return tables.values<std::string>("places_unserved");
}

Result<bool> may_have_process(Tables& tables, const std::string& route) {
  const auto unserved = POSTRIDER_TRY(tables.values<std::string>("places_unserved"));
  if (std::ranges::count(unserved, route) > 0) return false;
  return POSTRIDER_TRY(tables.first<std::int64_t>("places_have_owner")).has_value();
}

Result<bool> is_owed_events(Tables& tables, const std::string& route) {
  return POSTRIDER_TRY(tables.first<std::int64_t>("places_is_owed", {{":route", route}}))
      .has_value();
}

Result<void> refuse_if_owed(Tables& tables, const std::string& route) {
  if (!POSTRIDER_TRY(is_owed_events(tables, route))) return {};
  return config_error(fmt::format(
      "the route \"{0}\" is still owed events, which a job route cannot send. Give the job route "
      "another name, or let \"{0}\" catch up with its former destination first. To give those "
      "events up, run `postrider route forget {0} --discard`.",
      route));
}

bool never_lapses(const StoredRoutes& stored, const std::string& route) {
  return std::ranges::any_of(
      stored, [&](const auto& each) { return each.second.never_lapse.contains(route); });
}

Result<std::int64_t> discard_owed(Tables& tables, const std::string& route, const Operator& who) {
  const SqlParameter name{":route", route};
  const auto extent = POSTRIDER_TRY(
      tables.select<std::int64_t, std::int64_t, std::uint64_t, std::int64_t, std::uint64_t>(
          "places_extent", {name}));
  if (extent.empty()) return std::int64_t{0};
  const auto [events, low, low_bits, high, high_bits] = extent.front();
  const std::int64_t first = low + std::countr_zero(low_bits);
  const std::int64_t last = high + 63 - std::countl_zero(high_bits);
  POSTRIDER_TRY(tables.execute("places_delete", {name}));
  POSTRIDER_TRY(
      tables.execute("places_note_gap", {name, {":first_seq", first}, {":last_seq", last}}));
  POSTRIDER_TRY(tables.execute("partitions_bump"));
  POSTRIDER_TRY(tables.audit(who, "route_discard", route,
                             fmt::format("{} events, from seq {} to {}", events, first, last)));
  return std::int64_t{events};
}

milliseconds absence_check_interval(const config::Settings& settings) {
  constexpr milliseconds longest = std::chrono::minutes(5);
  return settings.removed_routes.count() == 0 ? longest
                                              : std::min(longest, settings.removed_routes / 4);
}

AbsenceWatch::AbsenceWatch(const Session& session, std::string owner, bool loops, observe::Log& log)
    : session_(&session),
      owner_(std::move(owner)),
      loops_(loops),
      log_(&log),
      deployed_at_(Deadline::after(max_deployment_time)) {
  for (const auto& each : session.settings().routes)
    own_.insert(each.route.name);
}

milliseconds AbsenceWatch::operator()() {
  const auto checked = check();
  if (!checked && checked.error().code == ErrorCode::permission_denied)
    log_->write(Severity::warning, "routes_not_shared", {{"detail", checked.error().message}});
  return absence_check_interval(session_->settings());
}

Result<AbsenceWatch::Absences> AbsenceWatch::read_absences(Tables& tables) {
  const auto rows =
      POSTRIDER_TRY(tables.select<std::string, milliseconds, Timestamp>("absences_list"));
  Absences absences;
  for (const auto& [route, length, counted_at] : rows)
    absences[route] = {length, counted_at};
  return absences;
}

Result<void> AbsenceWatch::check() {
  {
    Tables tables(session_->backend().table_reader(), absence_read_timeout);
    const auto stored = POSTRIDER_TRY(read_stored_routes(tables));
    const auto absences = POSTRIDER_TRY(read_absences(tables));
    if (absences.empty() && lacked_in(stored).empty()) return {};
  }
  const auto any_is_due = transact(*session_, [&](Tables& tables) { return count(tables); });
  if (!any_is_due) return any_is_due.error();
  if (!*any_is_due) return {};
  Lapsed lapsed;
  const auto work = [&](Tables& tables) {
    lapsed.clear();
    return change_stored_routes(tables,
                                [&](auto& stored) { return lapse(tables, stored, lapsed); });
  };
  POSTRIDER_TRY(transact(*session_, work));
  for (const auto& [route, events] : lapsed) {
    log_->write(Severity::warning, "route_lapsed",
                {{"route", route},
                 {"discarded", events},
                 {"detail",
                  "no process has had this route for retention.removed_routes, so it gets no more "
                  "events. If you still need it, configure it again and run `postrider replay`."}});
  }
  return {};
}

std::vector<std::string> AbsenceWatch::lacked_in(const StoredRoutes& stored) const {
  std::vector<std::string> lacked;
  const auto group = stored.find(owner_);
  if (group == stored.end()) return lacked;
  for (const auto& route : group->second.routes) {
    if (!own_.contains(route.name) && !of_neighbours_.contains(route.name))
      lacked.push_back(route.name);
  }
  return lacked;
}

Result<bool> AbsenceWatch::count(Tables& tables) {
  const auto stored = POSTRIDER_TRY(read_stored_routes(tables));
  const auto limit = session_->settings().removed_routes;
  const auto now = POSTRIDER_TRY(tables.now());
  const auto leased = POSTRIDER_TRY(tables.values<std::string>("places_leased"));
  auto absences = POSTRIDER_TRY(read_absences(tables));
  bool any_is_due = false;
  auto present = own_;
  present.insert(leased.begin(), leased.end());
  for (const auto& route : lacked_in(stored)) {
    const bool is_first_count = counted_.insert(route).second;
    const bool was_seen = present.contains(route) || (!is_first_count && !absences.contains(route));
    // A relay that has long run beside another is not its successor, and leaves its routes alone.
    if (was_seen && deployed_at_.passed()) of_neighbours_.insert(route);
    if (present.contains(route) || of_neighbours_.contains(route)) continue;
    if (is_first_count) {
      log_->write(loops_ ? Severity::warning : Severity::info, "route_absent",
                  {{"route", route},
                   {"detail",
                    "this relay lacks a stored route, which still gets events or jobs. If it is "
                    "retired, run `postrider route forget` with --discard."}});
    }
    auto& absence = absences.try_emplace(route, Absence{{}, now}).first->second;
    absence.length += std::clamp(std::chrono::floor<milliseconds>(now - absence.counted_at),
                                 milliseconds(0), max_counted_pause);
    POSTRIDER_TRY(tables.execute(
        "absences_set",
        {{":route", route}, {":absent_ms", std::int64_t{absence.length.count()}}, {":now", now}}));
    any_is_due |= limit.count() > 0 && absence.length >= limit && !never_lapses(stored, route);
  }
  for (const auto& [route, absence] : absences) {
    if (present.contains(route) || !is_stored_route(stored, route))
      POSTRIDER_TRY(tables.execute("absences_delete", {{":route", route}}));
  }
  return any_is_due;
}

Result<void> AbsenceWatch::lapse(Tables& tables, StoredRoutes& stored, Lapsed& lapsed) const {
  auto absences = POSTRIDER_TRY(read_absences(tables));
  for (const auto& route : lacked_in(stored)) {
    if (absences[route].length < session_->settings().removed_routes || never_lapses(stored, route))
      continue;
    lapsed[route] = POSTRIDER_TRY(lapse_route(tables, stored, owner_, route, session_->settings()));
    POSTRIDER_TRY(tables.execute("absences_delete", {{":route", route}}));
  }
  return {};
}

}  // namespace postrider::runtime
