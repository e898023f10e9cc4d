#pragma once
/// \file
/// A configuration with [stores] is a template, in which `{store}` stands for a store's name.

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "config/document.hpp"
#include "config/load.hpp"

namespace postrider::config {

inline constexpr std::size_t max_stores = 1000;

/// Returns why `name` cannot name a store. No character of a valid name has a meaning in a URL, a
/// path, a template or a reference, so a name from a query can only ever be text.
[[nodiscard]] std::optional<std::string> store_name_fault(std::string_view name);

/// Replaces `{store}` in all strings of `value`. Returns whether there was one.
bool put_store_name(Value& value, std::string_view name);
bool put_store_name(std::string& text, std::string_view name);

/// Leaves only the entry of `name` in the value of `stores.names` or `stores.urls`, so that loading
/// one of many stores neither checks nor keeps the others. Returns false if no entry is left.
[[nodiscard]] bool keep_only_store(Value& list, std::string_view name);

/// Returns the names in `stores.names` and `stores.urls`.
[[nodiscard]] std::vector<std::string> listed_stores(const StoresSettings& stores);
[[nodiscard]] std::optional<std::string> listed_url(const StoresSettings& stores,
                                                    std::string_view name);

[[nodiscard]] inline bool has_same_tables(const Settings& one, const Settings& other) {
  return one.store == other.store && one.names.schema == other.names.schema &&
         one.names.prefix == other.names.prefix;
}

/// Appends the problems of [stores] and of `store_name`.
void check_stores(const LoadRequest& request, Loaded& loaded);

}  // namespace postrider::config
