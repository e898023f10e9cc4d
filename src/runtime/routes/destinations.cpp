#include "runtime/routes/destinations.hpp"

#include <algorithm>
#include <filesystem>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <postrider/saga/local_publisher.hpp>
#include "base/digest.hpp"
#include "base/try.hpp"
#include "config/declared_sagas.hpp"
#include "config/secret_files.hpp"
#include "values/place.hpp"

namespace postrider::runtime {
namespace {

std::string short_digest(const std::string& text, std::size_t bytes) {
  const auto digest = sha256({text});
  return fmt::format("{:02x}", fmt::join(std::span(digest).first(bytes), ""));
}

/// Returns the folder of a relative file, or the path and the query of a webhook. Those may hold a
/// secret, so their digest is too short to identify one. A file can change them in a running relay.
std::string address_detail(const config::RouteSettings& settings) {
  const auto& url = settings.route.destination;
  if (std::error_code unknown; url.starts_with("file:") && !url.starts_with("file:/"))
    return std::filesystem::current_path(unknown).string();
  const auto is_address = [](const config::FileValue& each) { return each.key->name == "to"; };
  if (!url.starts_with("http") || std::ranges::any_of(settings.file_values, is_address)) return {};
  const auto start = url.find_first_of("/?", url.find("://") + 3);
  return start == std::string::npos ? std::string() : url.substr(start);
}

/// Any part of a webhook's URL or headers can be a secret that rotates, or can choose the receiver.
std::string webhook_variant(const config::RouteSettings& settings) {
  auto text = settings.route.destination;
  if (!text.starts_with("http")) return {};
  for (const auto& [key, value] : settings.destination_values) {
    const auto* const lines = std::get_if<std::vector<std::string>>(&value);
    if (lines != nullptr && key.ends_with(".headers"))
      text += fmt::format("\n{}", fmt::join(*lines, "\n"));
  }
  return variant_mark + short_digest(text, 3);
}

}  // namespace

Result<std::shared_ptr<const Sagas>> load_orchestrator(const std::string& file) {
  auto definitions = config::load_sagas(file);
  if (!definitions) return definitions.error();
  const auto sagas = std::make_shared<Sagas>();
  for (auto& definition : *definitions) {
    if (const auto added = sagas->add(std::move(definition)); !added) return added.error();
  }
  return std::shared_ptr<const Sagas>(sagas);
}

Result<registry::Destination> find_route_destination(const std::string& url,
                                                     const registry::DestinationOptions& options,
                                                     const registry::Backend& backend) {
  const auto file = config::sagas_file(url);
  if (!file) return registry::find_destination(url, options);
  const auto loaded = load_orchestrator(*file);
  if (!loaded) return loaded.error();
  registry::Destination destination;
  destination.shown_url = url;
  destination.publisher = [sagas = *loaded, connect = backend.database] {
    const std::shared_ptr<Database> store = connect();
    return make_local_publisher([sagas, store](const Event& event, Deadline deadline) {
      return store->transact(deadline, [&](const SagaTransaction& transaction) -> Result<void> {
        if (const auto handled = sagas->handle(transaction, event); !handled)
          return handled.error();
        return {};
      });
    });
  };
  return destination;
}

registry::DestinationOptions options_of(const config::RouteSettings& settings) {
  registry::DestinationOptions options;
  options.window = settings.route.window;
  options.rate_group = settings.route.name;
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

std::string shown_destination(const Route& route) {
  if (route.job && route.destination.empty()) return "queue " + route.job->queue;
  return registry::displayed(route.destination);
}

std::string destination_digest(const config::RouteSettings& settings) {
  const auto& masked = settings.masked_destination;
  auto place = registry::displayed(masked.empty() ? settings.route.destination : masked);
  if (place.empty()) return place;
  place = place.substr(0, place.find('?'));
  if (const auto slashes = place.find("://"); slashes != std::string::npos) {
    const auto login_end = place.rfind('@', place.find('/', slashes + 3));
    if (login_end != std::string::npos) place.erase(slashes + 3, login_end - slashes - 2);
  }
  for (const auto& [key, value] : settings.destination_values) {
    const auto* const text = std::get_if<std::string>(&value);
    for (const auto* name : {".topic", ".exchange", ".routing_key", ".subject", ".stream"}) {
      if (text != nullptr && key.ends_with(name)) place += fmt::format("\n{}={}", key, *text);
    }
  }
  const auto detail = address_detail(settings);
  const bool hides_detail = !detail.empty() && !place.ends_with(detail);
  return short_digest(place, 8) + (hides_detail ? "." + short_digest(detail, 3) : "") +
         webhook_variant(settings);
}

}  // namespace postrider::runtime
