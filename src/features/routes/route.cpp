#include <algorithm>
#include <iterator>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "cli/every_store.hpp"
#include "cli/given.hpp"
#include "cli/json_text.hpp"
#include "cli/table.hpp"
#include "features/common/fields.hpp"
#include "features/common/route_lookup.hpp"
#include "features/events/incident_view.hpp"
#include "features/events/inspection.hpp"
#include "features/routes/blocked_keys.hpp"
#include "features/routes/commands.hpp"
#include "features/routes/subscribers.hpp"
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

const observe::SubscriberState* subscriber_on(const observe::JobFlow& flow,
                                              const std::string& route) {
  const auto found = std::ranges::find(flow.subscribers, route, &observe::SubscriberState::route);
  return found == flow.subscribers.end() ? nullptr : &*found;
}

/// Only routes that make jobs need the counts.
Result<observe::JobFlow> read_flow_of(const inspect::Explainer& explainer, const Session& session) {
  const auto makes_jobs = [](const auto& each) { return each.route.job.has_value(); };
  if (std::ranges::none_of(explainer.listed_routes(), makes_jobs)) return observe::JobFlow();
  const auto status =
      POSTRIDER_TRY(session.backend().operations()->bounded_status(0, session.deadline()));
  auto tables = tables_of(session);
  return read_job_flow(tables, session.settings(), status);
}

std::string stored_routes_text(StoredRoutes stored, const Console& console) {
  stored.erase(subscribers_owner);
  if (stored.size() == stored.count(program_relays)) return "";  // The first table has these.
  Table table({{"stored route"}, {"owner"}, {"events"}});
  for (const auto& [owner, group] : stored) {
    for (const auto& route : group.routes)
      table.add({{route.name}, {owner}, {fmt::format("{}", fmt::join(route.events, ", "))}});
  }
  return "\n" + table.text(console);
}

std::string list_text(const inspect::Explainer& explainer, const observe::JobFlow& flow,
                      const Console& console) {
  Table table({{"route"}, {"to"}, {"state"}});
  inspect::Reasons reasons;
  const auto add = [&](const std::string& name, const std::string& address) {
    std::ranges::copy(explainer.of_route(name), std::back_inserter(reasons));
    if (subscriber_on(flow, name) != nullptr) return;  // Subscribers have their own table.
    const auto state = route_state_of(name, explainer);
    const auto alarm = state == "paused" || state == "throttled" ? Style::yellow : Style::red;
    table.add({{name}, {address}, {state, state == "active" ? Style::green : alarm}});
  };
  std::vector<std::string> shown;
  for (const auto& [route, address] : explainer.listed_routes()) {
    add(route.name, address);
    shown.push_back(route.name);
  }
  for (const auto& name : explainer.paused_routes()) {
    if (!contains(shown, name)) add(name, "(not configured)");
  }
  const auto rest = stored_routes_text(explainer.stored_routes(), console) +
                    subscribers_text(flow.subscribers, console) + reasons_text(reasons);
  const bool has_only_subscribers = table.empty() && !flow.subscribers.empty();
  return has_only_subscribers ? rest.substr(rest.find_first_not_of('\n'))
                              : table.text(console) + rest;
}

Json listed_route_json(const inspect::RecordedRoute& listed, const inspect::Explainer& explainer,
                       const observe::JobFlow& flow) {
  const auto& [route, address] = listed;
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
  if (const auto* const subscriber = subscriber_on(flow, route.name))
    json["subscriber"] = subscriber_json(*subscriber);
  if (auto blocked = blocked_json(flow.blocked, route.name); !blocked.empty())
    json["blocked_keys"] = std::move(blocked);
  return json;
}

std::string route_details(const inspect::RecordedRoute& listed, const inspect::Explainer& explainer,
                          const observe::JobFlow& flow, const Console& console) {
  const auto& [route, address] = listed;
  const auto reasons = reasons_text(explainer.of_route(route.name));
  if (const auto* const subscriber = subscriber_on(flow, route.name)) {
    auto text = subscriber_details(*subscriber, console) + reasons;
    if (subscriber->is_absent() && reasons.empty())
      text += "\nNo running worker has this subscriber. Start one.\n";
    if (subscriber->failed > 0)
      text += fmt::format("\n`postrider dead list --route {}` shows its dead letters.\n",
                          subscriber->name);
    return text;
  }
  Fields fields;
  fields.add("route", route.name).add("state", route_state_of(route.name, explainer));
  fields.add("to", address).add("types", fmt::format("{}", fmt::join(route.events, ", ")));
  return fields.details(console) + reasons;
}

Result<std::string> describe_routes(const RouteOptions& flags, const Session& session,
                                    const Console& console) {
  Inspection inspection(session);
  const auto explainer = POSTRIDER_TRY(inspection.explainer());
  const auto flow = POSTRIDER_TRY(read_flow_of(explainer, session));
  const auto& routes = explainer.listed_routes();
  if (flags.name.empty() && flags.json) {
    auto list = Json::array();
    for (const auto& listed : routes)
      list.push_back(listed_route_json(listed, explainer, flow));
    return printed(list);
  }
  if (flags.name.empty()) {
    return list_text(explainer, flow, console) +
           blocked_text(flow.blocked, {.errors = &inspection.tables()}, console);
  }
  const auto found = POSTRIDER_TRY(find_route(session, flags.name));
  const auto& name = found.route.name;
  const auto listed =
      std::ranges::find_if(routes, [&](const auto& each) { return each.route.name == name; });
  const auto shown = listed != routes.end() ? *listed : inspect::RecordedRoute{found.route, ""};
  if (flags.json) return printed(listed_route_json(shown, explainer, flow));
  constexpr std::size_t named_jobs = 10;
  return route_details(shown, explainer, flow, console) +
         blocked_text(flow.blocked, {named_jobs, &inspection.tables(), name}, console);
}

/// A misspelt name would pause a route that nobody has.
Result<Route> route_to_pause(const Session& session, const RouteOptions& flags) {
  auto found = find_route(session, flags.name);
  if (!found && found.error().code == ErrorCode::invalid_argument) {
    Route planned;
    planned.name = flags.name;
    if (flags.in_advance == "subscriber") {
      auto& job = planned.job.emplace().job;
      job = flags.name.substr(flags.name.starts_with(subscriber_prefix) ? subscriber_prefix.size()
                                                                        : 0);
      planned.name = subscriber_route_name(job);
    }
    if (!flags.in_advance.empty()) return planned;
    found.error().message +=
        " To pause one before it first runs, add --in-advance route or --in-advance subscriber.";
  }
  if (!found) return found.error();
  const auto& route = found->route;
  if (!route.job || is_subscriber(route)) return route;
  // Nothing leaves the relay on a job route: its jobs wait in their queue, and that can be paused.
  return bad_input(
      fmt::format("{} creates jobs, so it cannot be paused or resumed. "
                  "Pause its queue instead: `postrider queue pause {}`.",
                  route.name, route.job->queue));
}

CommandResult pause_route(const RouteOptions& flags, const Session& session, Console& console) {
  const auto route = POSTRIDER_TRY(about("route", route_to_pause(session, flags)));
  const auto changed = POSTRIDER_TRY(session.backend().operations()->route_pause(
      route.name, {operator_name(flags.operator_name), flags.reason}, std::nullopt,
      session.deadline()));
  const auto name = harmless(shown_name(route));
  const auto* const effect = route.job
                                 ? "Workers stop fetching its jobs within seconds, and those wait"
                                 : "Its events wait";
  const auto text = changed ? fmt::format("Paused {} \"{}\". {} until it is resumed.\n",
                                          route.job ? "subscriber" : "route", name, effect)
                            : fmt::format("{} \"{}\" is already paused.\n",
                                          route.job ? "Subscriber" : "Route", name);
  console.print(text_or_json(flags.json, text, {{"route", route.name}, {"changed", changed}}));
  return ExitCode::ok;
}

// A route that has left the configuration can still be resumed.
CommandResult resume_route(const RouteOptions& flags, const Session& session, Console& console) {
  POSTRIDER_TRY(check_route_exists(session, flags.name));
  const auto route = POSTRIDER_TRY(route_name_of(session, flags.name));
  const auto changed = POSTRIDER_TRY(session.backend().operations()->route_resume(
      route, {operator_name(flags.operator_name), flags.reason}, std::nullopt, session.deadline()));
  const bool subscribes = route.starts_with(subscriber_prefix);
  const auto name = harmless(flags.name);
  const auto text =
      changed
          ? fmt::format("Resumed {} \"{}\".\n", subscribes ? "subscriber" : "route", name)
          : fmt::format("{} \"{}\" is not paused.\n", subscribes ? "Subscriber" : "Route", name);
  console.print(text_or_json(flags.json, text, {{"route", route}, {"changed", changed}}));
  return ExitCode::ok;
}

}  // namespace

CommandResult run_route_list(const Call<RouteOptions>& options, Console& console) {
  const auto session = POSTRIDER_TRY(open_session(options, console));
  const auto* const subject = options.flags.name.empty() ? "route list" : "route show";
  const auto text = POSTRIDER_TRY(about(subject, describe_routes(options.flags, session, console)));
  console.print(text);
  return ExitCode::ok;
}

CommandResult run_route_pause(const Call<RouteOptions>& options, Console& console) {
  return for_every_store(options.database, {.json = options.flags.json}, console,
                         if_usable(std::bind_front(pause_route, options.flags)));
}

CommandResult run_route_resume(const Call<RouteOptions>& options, Console& console) {
  return for_every_store(options.database, {.json = options.flags.json}, console,
                         if_usable(std::bind_front(resume_route, options.flags)));
}

}  // namespace postrider::cli
