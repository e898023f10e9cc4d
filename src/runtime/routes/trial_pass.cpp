#include "runtime/routes/trial_pass.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/routes/places.hpp"
#include "runtime/routes/own_routes.hpp"
#include "runtime/routes/registry_tables.hpp"

namespace postrider::runtime {
namespace {

constexpr const char* trial_route_name = "all.trial";

bool is_name_taken(RouteRegistry registry, const Session& session, bool loops) {
  core::reconcile(registry, {});
  const auto own = own_routes(session, program_relays, true).at(0);
  const auto& name = own.route.name;
  const auto* const current = core::find_in_force(registry, name);
  if (current == nullptr) {
    return std::ranges::any_of(
        registry.routes, [&](const auto& each) { return each.second.former_names.contains(name); });
  }
  return !core::has_target_of(own, *current) && !(loops && core::may_replace(own, *current));
}

}  // namespace

bool has_route_from_flag(const Session& session) {
  return std::ranges::count(session.loaded().values, "--to", &config::SetValue::origin) > 0;
}

Result<std::string> set_trial_aside(Session& session, bool loops) {
  if (!has_route_from_flag(session)) return std::string();
  auto registry =
      POSTRIDER_TRY(registry_store_of(session, program_relays)->read(session.deadline()));
  if (!is_name_taken(std::move(registry), session, loops)) return std::string();
  auto loaded = session.loaded();
  const auto name = std::exchange(loaded.settings.routes.at(0).route.name, trial_route_name);
  session.use(std::move(loaded), session.path());
  return fmt::format(
      "The route \"{}\" is stored with another destination, so its events wait for it. This {} "
      "sends new events on the route \"{}\".",
      name, loops ? "relay" : "pass", trial_route_name);
}

bool should_store_trial(const RouteRegistry& registry, const std::string& route) {
  const bool has_app = std::ranges::any_of(registry.routes, [](const auto& each) {
    return each.second.definitions.size() > each.second.definitions.count(program_relays);
  });
  const auto* const record = core::find_in_force(registry, route);
  return has_app && route != trial_route_name &&
         (record == nullptr || record->presence == Presence::unknown || record->is_from_flag);
}

}  // namespace postrider::runtime
