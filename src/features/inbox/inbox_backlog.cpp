#include "features/inbox/inbox_backlog.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>
#include <variant>

#include <fmt/format.h>

#include "features/inbox/receiver_reports.hpp"
#include "values/inbox_source.hpp"

namespace postrider::cli {
namespace {

using observe::Backlog;

void add_sentence(std::string& text, const std::string& sentence) {
  text += (text.empty() ? "" : " ") + sentence;
}

Result<void> add_stored(const StoredCounts& counts, inspect::Tables& tables, Backlog& backlog) {
  backlog.waiting += counts.pending;
  backlog.failed += counts.failed;
  backlog.oldest_age = std::max(backlog.oldest_age, counts.oldest_due_age);
  if (!counts.last_dead_letter) return {};
  const auto rows =
      tables.select("inbox_failure_code", {{":id", *counts.last_dead_letter}}, {SqlType::text});
  if (!rows) return rows.error();
  if (rows->empty()) return {};
  add_sentence(backlog.last_failure,
               fmt::format("Message {} has failed with {}. Messages that wait behind others: {}.",
                           *counts.last_dead_letter, std::get<std::string>(rows->front()[0]),
                           counts.behind));
  backlog.advice = "`postrider inbox list --status failed` shows the dead letters.";
  return {};
}

/// A queue is held up for as long as none of its receivers has worked.
void add_receivers(const std::vector<ReceiverReport>& reports, Backlog& backlog) {
  // A Kafka receiver knows the lag of its own partitions, and the others that of the whole queue.
  const bool is_partitioned = reports.front().queue.starts_with("kafka:");
  std::int64_t lag = 0;
  for (const auto& report : reports)
    lag = is_partitioned ? lag + report.lag.value_or(0) : std::max(lag, report.lag.value_or(0));
  backlog.waiting += lag;

  const auto is_up = [](const ReceiverReport& each) { return each.state == receiver_state::up; };
  const auto latest = std::ranges::min_element(reports, {}, [&](const ReceiverReport& each) {
    return is_up(each) ? milliseconds::max() : each.state_age;
  });
  if (is_up(*latest)) return;
  add_sentence(backlog.last_failure,
               fmt::format("Receiver {}: {}", latest->process, latest->detail));
  backlog.advice = "`postrider inbox status` shows the receivers.";
  if (std::ranges::any_of(reports, is_up)) return;
  backlog.oldest_age = std::max(backlog.oldest_age, std::optional(latest->state_age));
  backlog.blocked = latest->state_age >= receiver_grace;
}

}  // namespace

Result<std::vector<StoredCounts>> count_stored_messages(inspect::Tables& tables) {
  using enum SqlType;
  const auto now = tables.now();
  if (!now) return now.error();
  const auto rows = tables.select("inbox_stored_counts", {{":now", *now}},
                                  {text, text, integer, integer, integer, time, time, integer});
  if (!rows) return rows.error();
  std::vector<StoredCounts> all;
  for (const auto& row : *rows) {
    auto stored_under = split_inbox_source(std::get<std::string>(row[1]));
    auto& counts = all.emplace_back();
    counts.consumer = std::get<std::string>(row[0]);
    counts.source = std::move(stored_under.source);
    counts.queue = std::move(stored_under.queue);
    counts.pending = std::get<std::int64_t>(row[2]);
    counts.failed = std::get<std::int64_t>(row[3]);
    counts.behind = std::get<std::int64_t>(row[4]);
    if (const auto* const at = std::get_if<Timestamp>(&row[5])) counts.oldest_received_at = *at;
    if (const auto* const at = std::get_if<Timestamp>(&row[6]))
      counts.oldest_due_age = std::chrono::floor<milliseconds>(*now - *at);
    if (const auto* const id = std::get_if<std::int64_t>(&row[7])) counts.last_dead_letter = *id;
  }
  return all;
}

Result<Backlogs> read_inbox_backlogs(BacklogSource& source) {
  const auto stored = count_stored_messages(source.tables);
  if (!stored) return stored.error();
  const auto reports = read_receiver_reports(source.tables);
  if (!reports) return reports.error();

  const auto name_of = [](const auto& each) {
    return each.queue.empty() ? each.consumer : each.consumer + '/' + each.queue;
  };
  std::map<std::string, Backlog> by_name;
  for (const auto& counts : *stored) {
    const auto added = add_stored(counts, source.tables, by_name[name_of(counts)]);
    if (!added) return added.error();
  }
  std::map<std::string, std::vector<ReceiverReport>> receivers;
  for (const auto& report : *reports)
    receivers[name_of(report)].push_back(report);
  for (const auto& [name, of_queue] : receivers)
    add_receivers(of_queue, by_name[name]);

  Backlogs backlogs;
  for (auto& [name, backlog] : by_name) {
    backlog.feature = "inbox";
    backlog.name = name;
    backlogs.push_back(std::move(backlog));
  }
  return backlogs;
}

}  // namespace postrider::cli
