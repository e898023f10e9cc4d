#include "observe/census.hpp"

#include <algorithm>
#include <iterator>
#include <string>
#include <variant>

#include <postrider/saga/operations.hpp>

#include "observe_sql.hpp"
#include "values/inbox_source.hpp"

namespace postrider::observe {
namespace {

void count_inbox(Database& tables, Sample& sample, Deadline deadline) {
  const auto answer = tables.select(
      {"census_inbox",
       sql::observe::census_inbox,
       {},
       {SqlType::text, SqlType::text, SqlType::integer, SqlType::integer, SqlType::time}},
      deadline);
  if (!answer) return;
  for (const auto& row : answer->rows) {
    const auto* oldest = std::get_if<Timestamp>(&row[4]);  // SQLite stores any text
    const auto& consumer = std::get<std::string>(row[0]);
    const auto source = split_inbox_source(std::get<std::string>(row[1])).source;
    // The queues of one source share their series.
    auto sum = std::ranges::find_if(sample.inbox, [&](const InboxBacklog& each) {
      return each.consumer == consumer && each.source == source;
    });
    if (sum == sample.inbox.end())
      sum = sample.inbox.insert(sum, {consumer, source, 0, 0, sample.at});
    sum->pending += std::get<std::int64_t>(row[2]);
    sum->failed += std::get<std::int64_t>(row[3]);
    if (oldest != nullptr) sum->oldest_received_at = std::min(sum->oldest_received_at, *oldest);
  }
}

void count_sagas(Database& tables, Sample& sample, Deadline deadline) {
  const auto answer =
      tables.select({"census_sagas",
                     sql::observe::census_sagas,
                     {{":overdue", Timestamp(sample.at - saga_timer_grace)}},
                     {SqlType::text, SqlType::text, SqlType::text, SqlType::integer}},
                    deadline);
  if (!answer) return;
  for (const auto& row : answer->rows) {
    sample.sagas.push_back({std::get<std::string>(row[0]), std::get<std::string>(row[1]),
                            std::get<std::string>(row[2]), std::get<std::int64_t>(row[3])});
  }
}

/// The role `monitor` may not read a saga's id, so this cannot know the instances' states. It takes
/// them from the likeliest counts, which keeps the totals right.
void mark_crashing(std::vector<SagaCount>& counts, const std::string& saga, std::int64_t crashing) {
  for (const auto* const reason : {"timer_overdue", ""}) {
    for (const auto* const state : {"running", "compensating", "waiting"}) {
      const auto from = std::ranges::find_if(counts, [&](const SagaCount& each) {
        return each.saga == saga && each.state == state && each.stuck_reason == reason;
      });
      if (from == counts.end() || crashing == 0) continue;
      const auto moved = std::min(crashing, from->instances);
      crashing -= moved;
      from->instances -= moved;
      if (from->instances == 0) counts.erase(from);
      counts.push_back({saga, state, "keeps_crashing", moved});
    }
  }
}

void count_crashing_sagas(Database& tables, Sample& sample, Deadline deadline) {
  if (sample.sagas.empty()) return;
  const auto answer = tables.select(
      {"census_crashing", sql::observe::census_crashing, {}, {SqlType::text, SqlType::integer}},
      deadline);
  if (!answer) return;
  for (const auto& row : answer->rows)
    mark_crashing(sample.sagas, std::get<std::string>(row[0]), std::get<std::int64_t>(row[1]));
}

void count_partitions(Database& tables, Sample& sample, Deadline deadline) {
  const std::int64_t partitions = std::ssize(sample.status.partitions);
  if (sample.status.events.unrouted == 0 || partitions == 0) return;
  if (partitions == 1) {
    sample.partition_backlog[0] = sample.status.events.unrouted;
    return;
  }
  const auto text = tables.dialect() == SqlDialect::postgres ? sql::observe::census_backlog_postgres
                                                             : sql::observe::census_backlog;
  const auto answer = tables.select(
      {"census_backlog", text, {{":partitions", partitions}}, {SqlType::integer, SqlType::integer}},
      deadline);
  if (!answer) return;
  for (const auto& row : answer->rows)
    sample.partition_backlog[std::get<std::int64_t>(row[0])] = std::get<std::int64_t>(row[1]);
}

}  // namespace

void add_census(Database& tables, Sample& sample, Deadline deadline) {
  count_inbox(tables, sample, deadline);
  count_sagas(tables, sample, deadline);
  count_crashing_sagas(tables, sample, deadline);
  count_partitions(tables, sample, deadline);
}

}  // namespace postrider::observe
