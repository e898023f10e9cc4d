#include "features/routes/destinations.hpp"

#include <string>
#include <utility>

#include "base/try.hpp"
#include "cli/table.hpp"
#include "config/secret_files.hpp"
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

registry::DestinationOptions options_of(const config::RouteSettings& settings) {
  registry::DestinationOptions options;
  options.window = settings.route.window;
  options.values = settings.destination_values;
  options.masked_url = settings.masked_destination;
  if (settings.route.job) options.job_queue = settings.route.job->queue;
  options.secret_files = config::files_of(settings);
  options.reread = [settings]() -> Result<std::pair<std::string, config::KeyValues>> {
    const auto now = POSTRIDER_TRY(config::reread(settings));
    return std::pair(now.route.destination, now.destination_values);
  };
  return options;
}

std::string shown_address(const config::Loaded& loaded, const config::RouteSettings& settings,
                          const registry::Destination& found) {
  const auto number = static_cast<int>(&settings - loaded.settings.routes.data());
  const auto* const written = config::find_value(loaded, *config::find_key("routes", "to"), number);
  if (written == nullptr || written->text.find("${") == std::string::npos) return found.shown_url;
  const std::string_view quoted = written->text;
  return registry::displayed(quoted.substr(1, quoted.size() - 2));
}

}  // namespace postrider::cli
