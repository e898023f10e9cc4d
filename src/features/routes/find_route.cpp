#include "features/routes/find_route.hpp"

#include <vector>

#include "cli/table.hpp"
#include "config/suggestion.hpp"

namespace postrider::cli {

Result<const config::RouteSettings*> find_route(const config::Settings& settings,
                                                const std::string& name) {
  std::vector<std::string> names;
  for (const auto& each : settings.routes) {
    if (each.route.name == name) return &each;
    names.push_back(each.route.name);
  }
  const auto near = config::nearest(name, names);
  const auto advice = near ? "Did you mean " + *near + "?" : "`postrider route list` shows them.";
  return Error{ErrorCode::invalid_argument, Disposition::reject,
               "there is no route '" + harmless(name) + "'. " + advice, "cli", ""};
}

}  // namespace postrider::cli
