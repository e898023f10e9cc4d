#pragma once
/// \file
/// How the topic and the properties of a received message reach the record that a handler gets.
/// They travel among the headers of the task's event, under names that no real header can have.

#include <string_view>

namespace postrider {

inline constexpr std::string_view topic_pseudo_header = "\n";
/// The name of a property follows.
inline constexpr std::string_view property_pseudo_header = "\n:";

[[nodiscard]] inline bool is_pseudo_header(std::string_view name) {
  return name.starts_with(topic_pseudo_header);
}

}  // namespace postrider
