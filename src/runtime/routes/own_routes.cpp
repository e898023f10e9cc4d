#include "runtime/routes/own_routes.hpp"

#include <algorithm>
#include <array>
#include <chrono>

#include <fmt/format.h>

#include "base/timestamp_text.hpp"
#include "core/routes/places.hpp"
#include "engine/worker_identity.hpp"
#include "runtime/routes/destinations.hpp"
#include "runtime/routes/registry_tables.hpp"
#include "values/subscriber.hpp"

namespace postrider::runtime {

std::vector<RouteHolder> own_routes(const Session& session, const std::string& owner, bool loops) {
  const auto& period = *config::find_key("retention", "removed_routes");
  const bool is_stated = config::find_value(session.loaded(), period, -1) != nullptr;
  const bool is_from_flag =
      owner != subscribers_owner &&
      std::ranges::contains(session.loaded().values, "--to", &config::SetValue::origin);
  std::vector<RouteHolder> own;
  for (const auto& each : session.settings().routes) {
    auto& holder = own.emplace_back();
    holder.owner = owner;
    holder.route = each.route;
    holder.loops = loops;
    holder.is_from_flag = is_from_flag;
    holder.never_lapses = is_stated && session.settings().removed_routes.count() == 0;
    holder.destination = destination_digest(each);
  }
  if (!own.empty()) own.front().retires = session.settings().retired_routes;
  return own;
}

core::RoutePolicy route_policy(const config::Settings& settings, const std::string& owner) {
  return {.owner = owner,
          .term = 6 * settings.relay.lease_time,
          .counts_absences = true,
          .retired = settings.retired_routes,
          .lapse_after = settings.removed_routes,
          .unrouted = settings.relay.unrouted};
}

Error refusal_error(const core::RouteRefusal& refusal) {
  if (refusal.kind == core::RouteRefusal::Kind::other_filter) {
    return config_error(
        fmt::format("'{0}' has stored the route \"{1}\" with another filter, so one of the two "
                    "would miss events. Rename this route, or give it the same filter. If the "
                    "other one is retired, run `postrider route forget {1}`.",
                    refusal.other_owner, refusal.route));
  }
  if (refusal.kind == core::RouteRefusal::Kind::not_from_flag) {
    return config_error(fmt::format(
        "--to runs the route \"{0}\", but the database has that route with another destination, "
        "whose events it would take. To try a destination, use `postrider route test all --to URL "
        "--send`. To add one, give it a route of its own in a file. If the stored route is "
        "retired, run `postrider route forget {0} --discard`.",
        refusal.route));
  }
  if (refusal.kind == core::RouteRefusal::Kind::still_owed) {
    return config_error(fmt::format(
        "the route \"{0}\" is still owed events, which a job route cannot send. Give the job route "
        "another name, or let \"{0}\" catch up with its former destination first. To give those "
        "events up, run `postrider route forget {0} --discard`.",
        refusal.route));
  }
  return config_error(fmt::format(
      "the route \"{}\" cannot be added, because a database can have {} routes and subscribers. "
      "Combine routes by patterns and templates, or retire those that `postrider route list` "
      "shows without a process.",
      refusal.route, core::max_stored_routes));
}

Result<void> check_routes_may_start(const Session& session) {
  const auto registry = registry_store_of(session, program_relays)->read(session.deadline());
  if (!registry) return {};
  const auto refusal = core::refusal_of(*registry, own_routes(session, program_relays, true));
  return refusal ? refusal_error(*refusal) : Result<void>();
}

std::string replica_name() {
  const auto host = engine::this_host().text;
  return fmt::format("{:.56}-{:06x}", host.substr(0, host.find('/')),
                     system_random()->next() >> 40U);
}

std::string_view change_name(core::RouteChange::Kind kind) {
  constexpr std::array names{"added",  "changed",  "redirected", "renamed",
                             "absent", "returned", "retired",    "lapsed"};
  return names.at(static_cast<std::size_t>(kind));
}

std::string change_text(const core::RouteChange& change) {
  using enum core::RouteChange::Kind;
  switch (change.kind) {
    case added:
      return "It gets new events, and those that are held. Only a replay gives it older ones.";
    case changed:
      return "It has another filter, or other options. Waiting events that the new filter excludes "
             "are set aside, and are not sent.";
    case redirected:
      return "It has another destination or job, which also gets the waiting events that match.";
    case renamed:
      return fmt::format("It takes over the place of \"{}\".", change.former_name);
    case absent:
      return "Its events wait while no process has it. " + absence_advice(change.route);
    case returned:
      return "It gets the events that have waited for it, if it still asks for them.";
    case retired:
    case lapsed:
      break;
  }
  return "It is deleted, and is not sent the events written since its last process stopped.";
}

ConflictText conflict_text(const core::NameConflict& conflict) {
  using enum core::NameConflict::Kind;
  const auto* const rename_one =
      "Finish the deployment. If they are different subscribers or routes, give one a new name, "
      "without renamed_from.";
  if (conflict.kind == two_queues) {
    return {
        "Workers have this subscriber in different queues, and only one of those gets its jobs.",
        rename_one};
  }
  if (conflict.kind == two_filters) {
    return {
        "Processes ask for different events under this name, and share the events of both.",
        fmt::format("{} Then run `postrider replay --route NAME --since {}` for each.", rename_one,
                    timestamp_text(std::chrono::floor<std::chrono::seconds>(conflict.since)))};
  }
  if (conflict.kind == retired_in_use) {
    return {
        "One process retires this name while another has it, so it loses events whenever that "
        "one stops.",
        fmt::format(
            "Finish the deployment. If the name is still needed, remove the retirement "
            "from the one program. Otherwise stop the other, and run `postrider route forget {}`.",
            conflict.route)};
  }
  return {fmt::format("A rename links \"{}\" and \"{}\", so processes with either name share the "
                      "events of one route.",
                      conflict.route, conflict.other_name),
          fmt::format("Finish the deployment. If each needs all events, remove any renamed_from "
                      "that links them, and run `postrider route forget {}` if that is the former "
                      "name. Then run `postrider replay --route NAME --since {}` for each that has "
                      "missed events.",
                      conflict.other_name,
                      timestamp_text(std::chrono::floor<std::chrono::seconds>(conflict.since)))};
}

std::string twin_text(const std::string& twin) {
  return fmt::format(
      "the route \"{0}\" makes the same job of some of the same events, so that job can run twice "
      "for one event. If one replaces the other, name the older one in renamed_from.",
      twin);
}

std::string taken_name_text() {
  return "it is not registered, because a rename still links it to another subscriber. Finish that "
         "deployment and subscribe again, or replay its events later.";
}

std::string absence_advice(const std::string& route) {
  if (route.starts_with(subscriber_prefix)) {
    return fmt::format(
        "Start a worker that has this subscriber. If it was renamed, give its successor "
        "renamed_from. If it is gone for good, retire it in your code, or run `postrider route "
        "forget {} --discard`.",
        route);
  }
  return fmt::format(
      "Start a process that has it. If it was renamed, add `renamed_from = \"{0}\"` to its "
      "successor. If it is retired, add `retired_routes = [\"{0}\"]` under [relay], or run "
      "`postrider route forget {0} --discard`.",
      route);
}

}  // namespace postrider::runtime
