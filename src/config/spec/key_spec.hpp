#pragma once
/// \file
/// The description of a configuration key, and the values that keys can have. The loader and the
/// declarations of destinations share these.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <postrider/clock.hpp>

namespace postrider::config {

enum class KeyType : std::uint8_t {
  text,
  integer,
  duration,
  retention,  ///< a duration, or "off"
  boolean,
  choice,
  texts,      ///< a list
  durations,  ///< a list
};

/// A value that has passed the check of type and range.
using Checked = std::variant<std::string, std::int64_t, bool, std::vector<std::string>,
                             std::vector<milliseconds>>;

/// On which routes a key may be given.
enum class RouteKind : std::uint8_t { any, publish, job };

/// The values of keys by their full names, such as "routes.http.connections".
using KeyValues = std::map<std::string, Checked>;

/// What a key is called, what it accepts and how it is documented.
struct KeySpec {
  std::string section;  ///< "" for the top of the file, or a table such as "relay" or "routes.http"
  std::string name;
  KeyType type = KeyType::text;
  std::int64_t least = 0;  ///< integer: value; duration, retention: ms; text: bytes; list: elements
  std::int64_t most = 0;
  std::vector<std::string> choices;  ///< choice only
  std::string default_value;         ///< as it would be written; "" when there is none
  std::string purpose;               ///< one sentence
  bool required = false;
  bool identifier = false;  ///< part of an SQL name: a-z, 0-9 and '_' only
  RouteKind route_kind = RouteKind::any;
  bool expands = false;  ///< `${NAME}` is replaced; the value may be a secret and is never shown
  bool secret = false;   ///< holds nothing but secrets and their names: literals are masked
  bool names_secret_file = false;  ///< the value is the path of a file that holds a secret
};

namespace builders {

// A value as the file would have it.
std::string in_quotes(std::string_view text);
std::string shown(const std::string& value);
std::string shown(std::size_t value);
std::string shown(int value);
std::string shown(const std::optional<std::size_t>& value);
std::string shown(bool value);
std::string shown(milliseconds value);
std::string shown(const std::vector<std::string>& values);
std::string shown(const std::vector<milliseconds>& values);

void assign(std::string& member, const Checked& value);
void assign(std::size_t& member, const Checked& value);
void assign(int& member, const Checked& value);
void assign(std::optional<std::size_t>& member, const Checked& value);
void assign(milliseconds& member, const Checked& value);
void assign(bool& member, const Checked& value);
void assign(std::vector<std::string>& member, const Checked& value);
void assign(std::vector<milliseconds>& member, const Checked& value);

}  // namespace builders
}  // namespace postrider::config
