#include "config/secret_files.hpp"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <span>
#include <utility>

namespace postrider::config {
namespace {

Result<Checked> expanded_now(Checked value, const Environment& environment) {
  for (auto& text : strings_in(value)) {
    auto expansion = expand(text, environment);
    if (!expansion) return expansion.error();
    text = std::move(expansion->text);
  }
  return value;
}

Result<void> set_again(const FileValue& value, const Target& target) {
  const auto now = value.read();
  if (!now) return now.error();
  value.key->set(target, *now);
  return {};
}

}  // namespace

std::span<std::string> strings_in(Checked& value) {
  if (auto* const list = std::get_if<std::vector<std::string>>(&value)) return *list;
  if (auto* const text = std::get_if<std::string>(&value)) return {text, 1};
  return {};
}

std::optional<FileValue> file_value_of(const Key& key, const Checked& written,
                                       const Environment& environment) {
  FileValue value{&key, {}, {}};
  auto texts = written;
  for (const auto& text : strings_in(texts)) {
    if (key.expands) {
      std::ranges::move(references_in(text, "${file:"), std::back_inserter(value.paths));
    } else if (key.name.ends_with("_file")) {
      value.paths.push_back(text);
    }
  }
  const auto is_regular = [](const std::string& path) {
    std::error_code unreadable;
    return std::filesystem::is_regular_file(path, unreadable);
  };
  if (value.paths.empty() || !std::ranges::all_of(value.paths, is_regular)) return std::nullopt;
  value.read = [written, environment, expands = key.expands]() -> Result<Checked> {
    if (!expands) return written;
    return expanded_now(written, environment);
  };
  return value;
}

void translate_when_read(FileValue& value, WrittenFor reader) {
  value.read = [read = std::move(value.read), reader]() -> Result<Checked> {
    const auto text = read();
    if (!text) return text.error();
    auto store = translate_store_url(std::get<std::string>(*text), reader);
    if (!store) return store.error();
    return Checked(std::move(store->url));
  };
}

std::vector<std::string> files_of(const RouteSettings& route) {
  std::vector<std::string> paths;
  for (const auto& value : route.file_values)
    paths.insert(paths.end(), value.paths.begin(), value.paths.end());
  return paths;
}

std::vector<std::string> files_of(const Settings& settings, std::string_view section) {
  std::vector<std::string> paths;
  for (const auto& value : settings.file_values) {
    if (value.key->section == section)
      paths.insert(paths.end(), value.paths.begin(), value.paths.end());
  }
  return paths;
}

Result<RouteSettings> reread(RouteSettings route) {
  for (const auto& value : route.file_values) {
    if (auto set = set_again(value, {nullptr, &route}); !set) return set.error();
  }
  route.route.destination = tidy_url(route.route.destination);
  return route;
}

Result<Settings> reread(Settings settings, std::string_view section) {
  for (const auto& value : settings.file_values) {
    if (value.key->section != section) continue;
    if (auto set = set_again(value, {&settings}); !set) return set.error();
  }
  settings.receive.from = tidy_url(settings.receive.from);
  settings.worker_source.url = tidy_url(settings.worker_source.url);
  return settings;
}

std::function<std::string()> store_url_source(const Settings& settings) {
  const auto value =
      std::ranges::find(settings.file_values, find_key("", "store"), &FileValue::key);
  if (value == settings.file_values.end()) return {};
  return [read = value->read, loaded = settings.store] {
    const auto url = read();
    return url ? std::get<std::string>(*url) : loaded;
  };
}

}  // namespace postrider::config
