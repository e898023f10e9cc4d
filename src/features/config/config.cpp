#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/every_store.hpp"
#include "cli/finding_view.hpp"
#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "daemon/daemon.hpp"
#include "features/common/fields.hpp"
#include "features/config/commands.hpp"
#include "features/config/config_findings.hpp"
#include "runtime/routes/stored_routes.hpp"
#include "values/subscriber.hpp"

namespace postrider::cli {
namespace {

struct ShownValue {
  std::string key;
  std::string value;
  std::string origin;
  const config::Key* declaration;
};

// What a key that may hold a secret says; references stay as they are written.
std::string shown_value(const config::SetValue& value) {
  if (!value.key->expands) return value.text;
  std::string text;
  std::string_view rest = value.text;
  const bool is_list = value.key->type == config::KeyType::texts;
  for (auto end = rest.find("\", \""); is_list && end != rest.npos; end = rest.find("\", \"")) {
    text += registry::displayed(rest.substr(0, end)) + '"';
    rest.remove_prefix(end + 1);
  }
  return text + registry::displayed(rest);
}

ShownValue shown(const config::Loaded& loaded, const config::Key& key, int element,
                 std::string name) {
  if (const auto* value = find_value(loaded, key, element)) {
    return {std::move(name), shown_value(*value), value->origin, &key};
  }
  const auto& routes = loaded.settings.routes;
  const auto left_out = element < 0 || key.section == "schedules"
                            ? key.default_value
                            : default_text(key, routes.at(static_cast<std::size_t>(element)).route);
  return {std::move(name), left_out, "default", &key};
}

// "routes.orders.to", "routes.orders.amqp.exchange".
std::string name_in_route(const config::Key& key, const std::string& route) {
  return "routes." + route + full_name(key).substr(std::string_view("routes").size());
}

// A destination's section is shown if it belongs to the route's scheme, or if the route sets one of
// its keys.
bool is_section_of(std::string_view section, const config::Loaded& loaded, std::size_t route) {
  constexpr std::string_view prefix = "routes.";
  if (!section.starts_with(prefix)) return section == "routes";
  const auto& destination = loaded.settings.routes[route].route.destination;
  return section == registry::section_of_destination(destination) ||
         std::ranges::any_of(loaded.values, [&](const config::SetValue& value) {
           return value.key->section == section && value.element == static_cast<int>(route);
         });
}

std::vector<ShownValue> shown_values(const config::Loaded& loaded) {
  std::vector<ShownValue> values;
  for (const auto& key : config::all_keys()) {
    if (!key.section.starts_with("routes") && key.section != "schedules")
      values.push_back(shown(loaded, key, -1, full_name(key)));
  }
  for (std::size_t i = 0; i < loaded.settings.routes.size(); ++i) {
    const auto& route = loaded.settings.routes[i].route;
    for (const auto& key : config::all_keys()) {
      if (!is_section_of(key.section, loaded, i) || !applies(key, route)) continue;
      values.push_back(shown(loaded, key, static_cast<int>(i), name_in_route(key, route.name)));
    }
  }
  for (std::size_t i = 0; i < loaded.settings.schedules.size(); ++i) {
    const auto prefix = "schedules." + loaded.settings.schedules[i].schedule.name + ".";
    for (const auto& key : config::all_keys()) {
      if (key.section != "schedules") continue;
      values.push_back(shown(loaded, key, static_cast<int>(i), prefix + key.name));
    }
  }
  return values;
}

Fields value_fields(const ShownValue& value) {
  Fields fields;
  fields.add("key", value.key);
  fields.add("value", value.value).shown_as(value.value.empty() ? "-" : value.value);
  fields.add("origin", value.origin);
  return fields;
}

std::vector<Finding> diagnose_store(const Session& session) {
  const auto& settings = session.settings();
  if (settings.store.empty()) {
    return {{"no_store", FindingSeverity::error, session.path().value_or("configuration"),
             "no database is configured.",
             "Every command needs a database, from the configuration or from --store.",
             "Add a line `store = \"URL\"`, or set DATABASE_URL."}};
  }
  const auto backend = registry::open_backend(settings.store, settings.names);
  if (backend) return {};
  return {{"store_unusable", FindingSeverity::error, "store", backend.error().message,
           "No command can connect to the database.", "Correct `store`."}};
}

/// Only the database knows of subscribers. One that cannot be reached has none.
bool has_subscribers(const Session& session) {
  constexpr milliseconds patience{2000};
  const auto backend = registry::open_backend(session.settings().store, session.settings().names);
  if (!backend) return false;
  Tables tables(backend->database(), patience);
  const auto stored = runtime::read_stored_routes(tables);
  return stored && stored->contains(subscribers_owner);
}

CommandResult check_configuration(bool json, const Session& session, Console& console) {
  auto findings = diagnose_store(session);
  if (const auto usable = check_daemon_settings(session.settings()); !usable) {
    findings.push_back({"admin_unusable", FindingSeverity::error, "admin", usable.error().message,
                        "`relay --loop` and `serve` will not start.",
                        "Correct [admin] or [metrics]."});
  }
  const auto rest = diagnose_config(session.loaded(), session.path());
  findings.insert(findings.end(), rest.begin(), rest.end());
  std::erase_if(findings, [&](const Finding& finding) {
    return finding.code == "no_route" && has_subscribers(session);
  });
  if (json) {
    console.print(printed(findings_json(findings)));
  } else if (findings.empty()) {
    console.print(
        fmt::format("{} is valid: {}.\n", session.path().value_or("The configuration"),
                    counted(static_cast<std::int64_t>(session.settings().routes.size()), "route")));
  } else {
    console.print(findings_text(findings, console));
  }
  return worst(findings) == FindingSeverity::error ? ExitCode::config : ExitCode::ok;
}

}  // namespace

CommandResult run_config_show(const Call<ConfigOptions>& options, Console& console) {
  Session session(options.database);
  POSTRIDER_TRY(session.load(Needs::store, console));
  const auto values = shown_values(session.loaded());
  console.print(options.flags.json
                    ? printed(rows_json(values, value_fields))
                    : rows_table(values, value_fields, {"key", "value", "origin"}, console));
  return ExitCode::ok;
}

CommandResult run_config_check(const Call<ConfigOptions>& options, Console& console) {
  Session session(options.database);
  POSTRIDER_TRY(session.load(Needs::store_and_routes, console));
  const auto check = std::bind_front(check_configuration, options.flags.json);
  if (!session.has_many_stores()) return check(session, console);
  return for_every_store(options.database, {Needs::store_and_routes, options.flags.json}, console,
                         check);
}

}  // namespace postrider::cli
