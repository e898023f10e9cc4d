#pragma once
/// \file
/// Brokers let a message repeat a header's name, but a handler gets one value for each name.

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace postrider {

using HeaderList = std::vector<std::pair<std::string, std::string>>;

/// Which value of a repeated header keeps the plain name.
enum class PlainValue : std::uint8_t { first, last };

/// Names the other values NAME#N, where N is the value's place among those of its name, from 1.
/// A number is skipped if the message has a header with that name already.
template <class Map>
// NOLINTNEXTLINE(performance-unnecessary-value-param): its strings are moved out
[[nodiscard]] Map number_repeated(HeaderList list, PlainValue plain) {
  Map headers;
  HeaderList others;
  for (auto& [name, value] : list) {
    const auto [entry, is_new] = headers.try_emplace(name);
    if (is_new || plain == PlainValue::last) std::swap(entry->second, value);
    if (!is_new) others.emplace_back(std::move(name), std::move(value));
  }
  std::map<std::string, int> numbers;
  for (auto& [name, value] : others) {
    auto& number = numbers.try_emplace(name, plain == PlainValue::first ? 1 : 0).first->second;
    auto numbered = name;
    while (headers.contains(numbered))
      numbered = name + '#' + std::to_string(++number);
    headers.emplace(std::move(numbered), std::move(value));
  }
  return headers;
}

}  // namespace postrider
