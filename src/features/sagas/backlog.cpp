#include <cstdint>
#include <string>

#include <fmt/format.h>

#include <postrider/saga/operations.hpp>

#include "features/common/backlog_source.hpp"
#include "features/common/statements.hpp"
#include "features/sagas/commands.hpp"

namespace postrider::cli {

Result<Backlogs> read_saga_backlogs(BacklogSource& source) {
  using enum SqlType;
  const auto rows = source.tables.select("sagas_backlog",
                                         {{":overdue", Timestamp(source.now - saga_timer_grace)}},
                                         {text, integer, time, integer, text});
  if (!rows) return rows.error();
  Backlogs backlogs;
  for (const auto& row : *rows) {
    auto& backlog =
        backlogs.emplace_back(observe::Backlog{.feature = "sagas",
                                               .name = maintenance::text_of(row[0]),
                                               .waiting = std::get<std::int64_t>(row[1]),
                                               .failed = std::get<std::int64_t>(row[3]),
                                               .advice = "See `postrider saga list --stuck`.",
                                               .has_own_checks = true});
    if (const auto timer = maintenance::nullable<Timestamp>(row[2]))
      backlog.oldest_age = source.age_of(*timer);
    const auto reason = maintenance::text_of(row[4]);
    backlog.last_failure =
        fmt::format("An instance is stuck ({}).", reason.empty() ? "timer_overdue" : reason);
  }
  return backlogs;
}

}  // namespace postrider::cli
