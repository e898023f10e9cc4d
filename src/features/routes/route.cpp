#include <algorithm>
#include <iterator>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "cli/every_store.hpp"
#include "cli/json_text.hpp"
#include "cli/table.hpp"
#include "features/common/route_lookup.hpp"
#include "features/events/incident_view.hpp"
#include "features/events/inspection.hpp"
#include "features/routes/commands.hpp"
#include "features/routes/find_route.hpp"
#include "runtime/routes/destinations.hpp"
#include "values/subscriber.hpp"

namespace postrider::cli {
namespace {

using Json = nlohmann::ordered_json;

bool contains(const std::vector<std::string>& names, const std::string& name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

std::string route_state_of(const std::string& name, const inspect::Explainer& explainer) {
  if (explainer.is_paused(name)) return "paused";
  const auto reasons = explainer.of_route(name);
  if (reasons.empty()) return "active";
  return reasons.front().code.substr(std::string_view("route_").size());
}

std::string stored_routes_text(const StoredRoutes& stored, const Console& console) {
  if (stored.size() == stored.count(program_relays)) return "";  // The first table has these.
  Table table({{"stored route"}, {"owner"}, {"events"}});
  for (const auto& [owner, group] : stored) {
    for (const auto& route : group.routes)
      table.add({{route.name}, {owner}, {fmt::format("{}", fmt::join(route.events, ", "))}});
  }
  return "\n" + table.text(console);
}

std::string list_text(const inspect::Explainer& explainer, const Console& console) {
  Table table({{"route"}, {"to"}, {"state"}});
  inspect::Reasons reasons;
  const auto add = [&](const std::string& name, const std::string& address) {
    const auto state = route_state_of(name, explainer);
    const auto alarm = state == "paused" || state == "throttled" ? Style::yellow : Style::red;
    table.add({{name}, {address}, {state, state == "active" ? Style::green : alarm}});
    std::ranges::copy(explainer.of_route(name), std::back_inserter(reasons));
  };
  std::vector<std::string> shown;
  for (const auto& [route, address] : explainer.listed_routes()) {
    add(route.name, address);
    shown.push_back(route.name);
  }
  for (const auto& name : explainer.paused_routes()) {
    if (!contains(shown, name)) add(name, "(not configured)");
  }
  return table.text(console) + stored_routes_text(explainer.stored_routes(), console) +
         reasons_text(reasons);
}

std::string list_json(const inspect::Explainer& explainer) {
  auto list = Json::array();
  for (const auto& [route, address] : explainer.listed_routes()) {
    const auto* health = explainer.health_of(route.name);
    Json json;
    json["route"] = route.name;
    json["to"] = address;
    json["paused"] = explainer.is_paused(route.name);
    json["kind"] = route.job ? "job" : "publish";
    json["state"] = route_state_of(route.name, explainer);
    json["health"] = health == nullptr ? Json(nullptr) : route_health_json(*health);
    json["reasons"] = reasons_json(explainer.of_route(route.name));
    for (const auto& [owner, group] : explainer.stored_routes()) {
      const auto stored = std::ranges::find(group.routes, route.name, &Route::name);
      if (stored != group.routes.end()) json["stored"][owner] = stored->events;
    }
    list.push_back(std::move(json));
  }
  return printed(list);
}

// A misspelt name would pause a route that nobody has. Without a configuration nothing is known.
bool is_known(const Session& session, const std::string& name, Console& console) {
  const auto& settings = session.settings();
  const auto found = find_route(settings, name);
  if (found || settings.routes.empty()) return true;
  auto tables = tables_of(session);
  const auto stored = runtime::read_stored_routes(tables);
  const auto has_it = [&](const auto& each) {
    return std::ranges::any_of(
        each.second.routes, [&](const Route& route) { return route.name == name && !route.job; });
  };
  if (stored && std::ranges::any_of(*stored, has_it)) return true;
  console.complain("route", found.error().message);
  return false;
}

// Nothing leaves the relay on a job route: its jobs wait in their queue, and that can be paused.
bool makes_jobs(const Session& session, const std::string& name, Console& console) {
  auto tables = tables_of(session);
  auto stored = runtime::read_stored_routes(tables);
  auto routes = stored ? (*stored)[subscribers_owner].routes : std::vector<Route>();
  for (const auto& each : session.settings().routes)
    routes.push_back(each.route);
  for (const auto& route : routes) {
    if (route.name != name || !route.job) continue;
    console.complain("route", fmt::format("{} creates jobs, so it cannot be paused or resumed. "
                                          "Pause its queue instead: `postrider queue pause {}`.",
                                          name, route.job->queue));
    return true;
  }
  return false;
}

struct RouteChange {
  std::string command;
  std::string done;  // like `already`, a format string that takes the name
  std::string already;
  bool must_be_known;  // a route that left the configuration can still be resumed
  Result<bool> (Operations::*apply)(const std::string&, const Operator&, std::optional<Timestamp>,
                                    Deadline);
};

ExitCode change_route(const RouteChange& change, const RouteOptions& route, const Session& session,
                      Console& console) {
  if (change.must_be_known &&
      (makes_jobs(session, route.name, console) || !is_known(session, route.name, console))) {
    return ExitCode::data;
  }
  const auto operations = session.backend().operations();
  const Operator who{operator_name(route.operator_name), route.reason};
  const auto changed =
      (*operations.*change.apply)(route.name, who, std::nullopt, session.deadline());
  if (!changed) return console.fail(change.command, changed.error());
  const auto& sentence = *changed ? change.done : change.already;
  console.print(fmt::format(fmt::runtime(sentence), harmless(route.name)) + "\n");
  return ExitCode::ok;
}

ExitCode run_change(const RouteChange& change, const Call<RouteOptions>& options,
                    Console& console) {
  return for_every_store(options.database, {}, console,
                         if_usable(std::bind_front(change_route, change, options.flags)));
}

}  // namespace

ExitCode run_route_list(const Call<RouteOptions>& options, Console& console) {
  Session session(options.database);
  if (const auto failed = session.open(Needs::store, console)) return *failed;
  Inspection inspection(session);
  const auto explainer = inspection.explainer();
  if (!explainer) return console.fail("route list", explainer.error());
  console.print(options.flags.json ? list_json(*explainer) : list_text(*explainer, console));
  return ExitCode::ok;
}

ExitCode run_route_pause(const Call<RouteOptions>& options, Console& console) {
  return run_change({"route pause", "Paused route \"{}\". Its events wait until it is resumed.",
                     "Route \"{}\" is already paused.", true, &Operations::route_pause},
                    options, console);
}

ExitCode run_route_resume(const Call<RouteOptions>& options, Console& console) {
  return run_change({"route resume", "Resumed route \"{}\".", "Route \"{}\" is not paused.", false,
                     &Operations::route_resume},
                    options, console);
}

}  // namespace postrider::cli
