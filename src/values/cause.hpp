#pragma once
/// \file
/// The cause of a job or a saga is the aggregate whose event has led to it. `erase` follows it.

#include <optional>
#include <string>

#include <postrider/event.hpp>
#include <postrider/job.hpp>

#include "values/name_check.hpp"

namespace postrider {

/// Returns what the work that an event causes inherits, as TYPE/ID, or an empty string.
[[nodiscard]] inline std::string cause_of(const Headers& headers,
                                          const std::optional<Aggregate>& aggregate) {
  if (aggregate) return aggregate->type + '/' + aggregate->id;
  const auto inherited = headers.find(cause_header);
  constexpr std::size_t max_bytes = 2 * EventLimits().name_bytes + 1;
  // A received message can have any bytes in its headers.
  if (inherited == headers.end() || !check_name(cause_header, inherited->second, max_bytes))
    return {};
  return inherited->second;
}

/// A cause that the caller has set stays.
inline void add_cause(Headers& headers, const std::string& cause) {
  if (!cause.empty()) headers.emplace(cause_header, cause);
}

}  // namespace postrider
