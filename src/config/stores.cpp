#include "config/stores.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/utf8.hpp"
#include "config/settings_check.hpp"
#include "config/suggestion.hpp"
#include "config/typed_text.hpp"

namespace postrider::config {
namespace {

constexpr std::size_t max_store_name_bytes = 63;

std::string name_before_url(std::string_view entry) {
  return std::string(trimmed(entry.substr(0, entry.find('='))));
}

/// The stores read `:word` as a parameter, even inside a string.
bool has_single_colon(std::string_view query) {
  for (auto at = query.find(':'); at != query.npos; at = query.find(':', at + 2)) {
    if (!query.substr(at).starts_with("::")) return true;
  }
  return false;
}

std::optional<std::string> store_choice_fault(const Settings& settings) {
  const auto& name = settings.store_name;
  if (name.empty()) return std::nullopt;
  const auto listed = listed_stores(settings.stores);
  if (listed.empty() || !settings.stores.query.empty() || std::ranges::count(listed, name) > 0)
    return std::nullopt;
  const auto near = nearest(name, listed);
  return fmt::format("[stores] has no store '{}'. {}", name,
                     near ? "Did you mean " + *near + "?" : "`postrider status` lists them.");
}

}  // namespace

std::optional<std::string> store_name_fault(std::string_view name) {
  if (!name.empty() && name.size() <= max_store_name_bytes && !name.starts_with('-') &&
      lower_case(name).find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-") == name.npos)
    return std::nullopt;
  // A URL in the place of a name may hold a password.
  const bool may_be_url = name.find_first_of(":=") != name.npos;
  return fmt::format(
      "'{}' cannot be the name of a store. Use 1 to {} letters, digits, '_' and '-', and do not "
      "begin with '-'.",
      may_be_url ? std::string(secret_mask) : clean_text(name, 100), max_store_name_bytes);
}

bool put_store_name(std::string& text, std::string_view name) {
  constexpr std::string_view placeholder = "{store}";
  bool found = false;
  for (auto at = text.find(placeholder); at != name.npos; at = text.find(placeholder, at + 1)) {
    if (at > 0 && text[at - 1] == '$') continue;  // It is an environment variable.
    text.replace(at, placeholder.size(), name);
    found = true;
  }
  return found;
}

bool put_store_name(Value& value, std::string_view name) {
  bool found = false;
  if (auto* const list = std::get_if<std::vector<Value>>(&value.content)) {
    for (auto& element : *list)
      found |= put_store_name(element, name);
  } else if (auto* const text = std::get_if<std::string>(&value.content)) {
    found = put_store_name(*text, name);
  }
  return found;
}

bool keep_only_store(Value& list, std::string_view name) {
  auto* const entries = std::get_if<std::vector<Value>>(&list.content);
  if (entries == nullptr) return true;
  std::erase_if(*entries, [&](const Value& entry) {
    const auto* const text = std::get_if<std::string>(&entry.content);
    if (text == nullptr) return false;
    const auto listed = name_before_url(*text);
    return listed != name && !store_name_fault(listed);  // A reference may stand for any name.
  });
  return !entries->empty();
}

std::vector<std::string> listed_stores(const StoresSettings& stores) {
  auto names = stores.names;
  for (const auto& entry : stores.urls)
    names.push_back(name_before_url(entry));
  return names;
}

std::optional<std::string> listed_url(const StoresSettings& stores, std::string_view name) {
  for (const std::string_view entry : stores.urls) {
    if (name_before_url(entry) == name)
      return std::string(trimmed(entry.substr(entry.find('=') + 1)));
  }
  return std::nullopt;
}

void check_stores(const LoadRequest& request, Loaded& loaded) {
  const auto& stores = loaded.settings.stores;
  const auto refuse = [&](const char* key, std::string message) {
    loaded.problems.push_back({origin_of(request, loaded, "stores", key), std::move(message)});
  };
  for (const auto& entry : stores.urls) {
    if (entry.find('=') >= entry.find(':'))
      return refuse("urls", "an entry of stores.urls lacks its name or URL. Write it as NAME=URL.");
  }
  std::set<std::string> seen;
  for (const auto& name : listed_stores(stores)) {
    const auto* const key = listed_url(stores, name) ? "urls" : "names";
    if (auto fault = store_name_fault(name)) {
      refuse(key, *std::move(fault));
    } else if (!seen.insert(name).second) {
      refuse(key, fmt::format("the store '{}' is listed twice. Remove one entry.", name));
    }
  }
  if (has_single_colon(stores.query))
    refuse("query", "stores.query cannot contain a single ':'. Move that part into a view.");
  if (loaded.for_each_store && !stores.query.empty() && stores.query_url.empty() &&
      loaded.problems.empty())
    refuse("query", "stores.query has no database to run on. Set stores.query_url.");
  if (auto fault = store_choice_fault(loaded.settings))
    loaded.problems.push_back({origin_of(request, loaded, "", "store_name"), *std::move(fault)});
}

}  // namespace postrider::config
