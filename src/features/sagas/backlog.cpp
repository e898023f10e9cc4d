#include <cstdint>
#include <string>

#include <fmt/format.h>

#include <postrider/saga/operations.hpp>

#include "base/try.hpp"
#include "features/common/backlog_source.hpp"
#include "features/sagas/commands.hpp"

namespace postrider::cli {
namespace {

Result<void> add_failing_sagas(BacklogSource& source, Backlogs& backlogs) {
  const auto rows = source.tables.select<std::string, std::int64_t>(
      "sagas_failing", {{":overdue", Timestamp(source.now - saga_timer_grace)}});
  if (!rows) return rows.error();
  for (const auto& [saga, waiting] : *rows) {
    backlogs.push_back(
        {.feature = "failing_sagas",
         .name = saga,
         .waiting = waiting,
         .blocked = true,
         .last_failure = "A step has failed six times or more, and is still retried.",
         .advice = fmt::format("`postrider saga list --saga {}` shows the sagas, and `postrider "
                               "saga show ID` the error.",
                               saga)});
  }
  return {};
}

}  // namespace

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
                                               .advice = "See `postrider saga list --stuck`."});
    if (timer) backlog.oldest_age = source.age_of(*timer);
    backlog.last_failure =
        fmt::format("An instance is stuck ({}).", reason.empty() ? "timer_overdue" : reason);
  }
  POSTRIDER_TRY(add_failing_sagas(source, backlogs));
  return backlogs;
}

}  // namespace postrider::cli
