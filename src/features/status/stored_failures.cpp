#include "features/status/stored_failures.hpp"

#include <algorithm>
#include <string>
#include "runtime/monitoring/failure_recorder.hpp"

namespace postrider::cli {
Result<void> add_stored_failures(BacklogSource& source, Backlogs& backlogs) {
  const auto rows =
      POSTRIDER_TRY(source.tables.select<std::string, std::string, std::string, bool, Timestamp>(
          "service_failures_list",
          {{":expired", Timestamp(source.now - runtime::failure_lifetime)}}));
  for (const auto& [service, relay, detail, needs_operator, since] : rows) {
    const auto colon = service.find(':');
    const auto feature = service.substr(0, colon);
    const auto name = colon == std::string::npos ? "on " + relay : service.substr(colon + 1);
    auto backlog = std::ranges::find_if(
        backlogs, [&](const auto& each) { return each.feature == feature && each.name == name; });
    if (backlog == backlogs.end()) {
      backlog = backlogs.insert(
          backlog, {.feature = feature, .name = name, .advice = "See the log of " + relay + "."});
    }
    const auto age = source.age_of(since);
    backlog->oldest_age = std::max(backlog->oldest_age, std::optional(age));
    backlog->blocked = backlog->blocked || needs_operator;
    backlog->last_failure = detail;
  }
  return {};
}

}  // namespace postrider::cli
