#include "runtime/routes/trial_pass.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/try.hpp"
#include "runtime/routes/destinations.hpp"
#include "values/stored_routes.hpp"

namespace postrider::runtime {
namespace {

constexpr const char* trial_route_name = "all.trial";

}  // namespace

bool is_trial_pass(const Session& session, bool loops) {
  return !loops &&
         std::ranges::count(session.loaded().values, "--to", &config::SetValue::origin) > 0;
}

Result<std::string> set_trial_aside(Session& session, Store& store) {
  const auto text = POSTRIDER_TRY(store.stored_routes(session.deadline()));
  const auto stored = POSTRIDER_TRY(decode_stored_routes(text));
  auto loaded = session.loaded();
  auto& own = loaded.settings.routes.at(0);
  const auto sends_elsewhere = [&](const auto& each) {
    const auto digest = each.second.destinations.find(own.route.name);
    return digest != each.second.destinations.end() && digest->second != destination_digest(own);
  };
  if (std::ranges::none_of(stored, sends_elsewhere)) return std::string();
  const auto name = std::exchange(own.route.name, trial_route_name);
  session.use(std::move(loaded), session.path());
  return fmt::format(
      "The route \"{}\" is stored with another destination, so its events wait for it. This pass "
      "sends new events on the route \"{}\".\n",
      name, trial_route_name);
}

bool is_set_aside(const std::vector<Route>& routes) {
  return has_route(routes, trial_route_name);
}

}  // namespace postrider::runtime
