#include "features/inbox/inbox_backlog.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>
#include <variant>

#include <fmt/format.h>

#include "runtime/receiver/receiver_reports.hpp"
#include "values/inbox_source.hpp"

namespace postrider::cli {
namespace {

using observe::Backlog;

/// During a rolling deployment, a message may briefly have no handler.
constexpr milliseconds deployment_time = std::chrono::minutes(1);
/// By default, a message has failed six times after so long.
constexpr milliseconds failing_time = std::chrono::minutes(13);

auto count_columns(StoredCounts& row) {
  return std::tie(row.consumer, row.source, row.pending, row.failed, row.behind,
                  row.oldest_received_at, row.oldest_due_at, row.last_dead_letter, row.last_stuck);
}

void add_sentence(std::string& text, const std::string& sentence) {
  text += (text.empty() ? "" : " ") + sentence;
}

Result<void> add_stuck(std::int64_t id, BacklogSource& source, Backlog& backlog) {
  const auto code =
      POSTRIDER_TRY(source.tables.first<std::string>("inbox_failure_code", {{":id", id}}));
  if (!code) return {};
  backlog.blocked = true;
  if (*code == job_code::no_handler) {
    add_sentence(backlog.last_failure, fmt::format("Message {} waits for a handler.", id));
    backlog.advice = "Deploy a handler for its type, or one for * that ignores such messages.";
  } else {
    add_sentence(backlog.last_failure,
                 fmt::format("Message {} keeps failing with {}, and is still retried.", id, *code));
    backlog.advice = fmt::format("`postrider inbox errors {}` shows why.", id);
  }
  return {};
}

Result<void> add_stored(const StoredCounts& counts, BacklogSource& source, Backlog& backlog) {
  backlog.waiting += counts.pending;
  backlog.failed += counts.failed;
  if (counts.oldest_due_at)
    backlog.oldest_age =
        std::max(backlog.oldest_age, std::optional(source.age_of(*counts.oldest_due_at)));
  if (counts.last_stuck) POSTRIDER_TRY(add_stuck(*counts.last_stuck, source, backlog));
  if (!counts.last_dead_letter) return {};
  const auto code = POSTRIDER_TRY(
      source.tables.first<std::string>("inbox_failure_code", {{":id", *counts.last_dead_letter}}));
  if (!code) return {};
  add_sentence(backlog.last_failure,
               fmt::format("Message {} has failed with {}. Messages that wait behind others: {}.",
                           *counts.last_dead_letter, *code, counts.behind));
  backlog.advice = "`postrider inbox list --status failed` shows the dead letters.";
  return {};
}

/// A queue is held up for as long as none of its receivers has worked. No other receiver can take
/// over from an overdue handler or make up for lost messages, so one such report is enough.
void add_receivers(std::vector<runtime::ReceiverReport> reports, Backlog& backlog) {
  // A Kafka receiver knows the lag of its own partitions, and the others that of the whole queue.
  const bool is_partitioned = reports.front().queue.starts_with("kafka:");
  std::int64_t lag = 0;
  for (const auto& report : reports)
    lag = is_partitioned ? lag + report.lag.value_or(0) : std::max(lag, report.lag.value_or(0));
  backlog.waiting += lag;

  const auto is_up = [](const runtime::ReceiverReport& each) {
    return each.state == runtime::receiver_state::up;
  };
  const auto needs_operator = [](const runtime::ReceiverReport& each) {
    return each.state == runtime::receiver_state::overdue ||
           each.state == runtime::receiver_state::lost_messages;
  };
  // A standby matters only if messages wait for a consumer that is none of these receivers.
  if (lag == 0 || std::ranges::any_of(reports, is_up)) {
    std::erase_if(reports, [](const runtime::ReceiverReport& each) {
      return each.state == runtime::receiver_state::standby;
    });
    if (reports.empty()) return;
  }
  const auto latest =
      std::ranges::min_element(reports, {}, [&](const runtime::ReceiverReport& each) {
        if (needs_operator(each)) return milliseconds::min();
        return is_up(each) ? milliseconds::max() : each.state_age;
      });
  if (is_up(*latest)) return;
  add_sentence(backlog.last_failure,
               fmt::format("Receiver {}: {}", latest->process, latest->detail));
  backlog.advice = "`postrider inbox status` shows the receivers.";
  if (!needs_operator(*latest) && std::ranges::any_of(reports, is_up)) return;
  backlog.oldest_age = std::max(backlog.oldest_age, std::optional(latest->state_age));
  backlog.blocked |= needs_operator(*latest) || latest->state_age >= runtime::receiver_grace;
}

}  // namespace

Result<std::vector<StoredCounts>> count_stored_messages(Tables& tables) {
  const auto now = POSTRIDER_TRY(tables.now());
  auto all = POSTRIDER_TRY(tables.select(
      "inbox_stored_counts",
      {{":now", now}, {":failing", now - failing_time}, {":deployed", now - deployment_time}},
      count_columns));
  for (auto& counts : all) {
    auto stored_under = split_inbox_source(counts.source);
    counts.source = std::move(stored_under.source);
    counts.queue = std::move(stored_under.queue);
  }
  return all;
}

Result<Backlogs> read_inbox_backlogs(BacklogSource& source) {
  const auto stored = POSTRIDER_TRY(count_stored_messages(source.tables));
  const auto reports = POSTRIDER_TRY(runtime::read_receiver_reports(source.tables));

  const auto name_of = [](const auto& each) {
    return each.queue.empty() ? each.consumer : each.consumer + '/' + each.queue;
  };
  std::map<std::string, Backlog> by_name;
  for (const auto& counts : stored)
    POSTRIDER_TRY(add_stored(counts, source, by_name[name_of(counts)]));
  std::map<std::string, std::vector<runtime::ReceiverReport>> receivers;
  for (const auto& report : reports)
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
