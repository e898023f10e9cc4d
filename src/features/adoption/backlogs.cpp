// Reports the adopted tables to `status`, `check`, the metrics and the dashboard.

#include <utility>

#include "features/adoption/commands.hpp"
#include "features/adoption/watch.hpp"
#include "features/common/backlog_source.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {

Result<Backlogs> read_adoption_backlogs(BacklogSource& source) {
  auto reading = source.tables.until(Deadline::after(source.settings.relay.store_timeout));
  const auto tables = adoption::watch_adopted_tables(reading, false);
  if (!tables) return tables.error();
  Backlogs backlogs;
  for (const auto& table : *tables) {
    observe::Backlog backlog{.feature = "adoption",
                             .name = table.record.table,
                             .waiting = table.waiting,
                             .oldest_age = table.oldest_age,
                             .failed = table.set_aside,
                             .blocked = table.obstacle.has_value(),
                             .advice = "Run `postrider relay --loop`, and look at its log."};
    const auto& finding = table.obstacle ? table.obstacle : table.invalid_rows;
    if (finding) {
      backlog.last_failure = finding->what;
      backlog.advice = finding->fix;
    } else if (table.blind_spot) {
      backlog.advice = table.blind_spot->fix;
    }
    backlogs.push_back(std::move(backlog));
  }
  return backlogs;
}

}  // namespace postrider::cli
