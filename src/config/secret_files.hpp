#pragma once
/// \file
/// Reads the files of a loaded configuration again, so that a running daemon picks up a new
/// password or certificate. The configuration file itself is not read again.

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "config/expand.hpp"
#include "config/keys.hpp"
#include "config/store_url.hpp"

namespace postrider::config {

/// Returns the strings of a value, of which a number has none.
[[nodiscard]] std::span<std::string> strings_in(Checked& value);

/// Returns nothing if `written`, the value before its references were replaced, depends on no file.
/// A pipe does not count, because it can be read only once.
[[nodiscard]] std::optional<FileValue> file_value_of(const Key& key, const Checked& written,
                                                     const Environment& environment);

/// Makes `value`, which is that of the key `store`, give URLs in the form that the stores read.
void translate_when_read(FileValue& value, WrittenFor reader);

/// The files of a route, and those of the keys in one section.
[[nodiscard]] std::vector<std::string> files_of(const RouteSettings& route);
[[nodiscard]] std::vector<std::string> files_of(const Settings& settings, std::string_view section);

/// Return a copy with the present content of those files. Errors: as for `expand`.
[[nodiscard]] Result<RouteSettings> reread(RouteSettings route);
[[nodiscard]] Result<Settings> reread(Settings settings, std::string_view section);

/// Returns a function that gives the store's present URL, or an empty one if no file is involved.
/// While a file cannot be read, the function gives the URL that was loaded.
[[nodiscard]] std::function<std::string()> store_url_source(const Settings& settings);

}  // namespace postrider::config
