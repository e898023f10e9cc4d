#pragma once
/// \file
/// Schema changes of commands, which let the application's writers go first.

#include <functional>
#include <string>
#include <string_view>

#include "cli/console.hpp"
#include "store/common/schema_change.hpp"

namespace postrider::cli {

/// Repeats `attempt` while it does not get its locks, and tells the operator of each pause.
inline Result<void> giving_way(Console& console, const std::function<Result<void>()>& attempt) {
  store::SchemaRetry retry;
  retry.report = [&](std::string_view text) {
    console.note("postrider: note: " + std::string(text) + "\n");
  };
  return store::retry_schema_change(attempt, retry);
}

}  // namespace postrider::cli
