#include <cstdint>
#include <string>

#include <fmt/format.h>

#include <postrider/saga/operations.hpp>

#include "features/common/backlog_source.hpp"
#include "features/sagas/commands.hpp"

namespace postrider::cli {

Result<Backlogs> read_saga_backlogs(BacklogSource& source) {
  const auto rows = POSTRIDER_TRY(
      source.tables
          .select<std::string, std::int64_t, std::optional<Timestamp>, std::int64_t, std::string>(
              "sagas_backlog", {{":overdue", Timestamp(source.now - saga_timer_grace)}}));
  Backlogs backlogs;
  for (const auto& [saga, waiting, timer, stuck, reason] : rows) {
    auto& backlog =
        backlogs.emplace_back(observe::Backlog{.feature = "sagas",
                                               .name = saga,
                                               .waiting = waiting,
                                               .failed = stuck,
                                               .advice = "See `postrider saga list --stuck`.",
                                               .has_own_checks = true});
    if (timer) backlog.oldest_age = source.age_of(*timer);
    backlog.last_failure =
        fmt::format("An instance is stuck ({}).", reason.empty() ? "timer_overdue" : reason);
  }
  return backlogs;
}

}  // namespace postrider::cli
