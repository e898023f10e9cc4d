// The history is read from the stored jobs, and not from the differences between samples. So it
// covers all workers and the time before this process started, and purging does not distort it.

#include <chrono>
#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

#include <nlohmann/json.hpp>

#include "cli/given.hpp"
#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "features/common/fields.hpp"
#include "features/status/commands.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {
namespace {

constexpr std::int64_t history_intervals = 60;
constexpr milliseconds min_history_window = std::chrono::minutes(1);
constexpr milliseconds max_history_window = std::chrono::days(30);

struct HistoryInterval {
  std::chrono::seconds begins{0};
  std::int64_t completed = 0;
  std::int64_t failed = 0;
  std::int64_t failed_attempts = 0;
};

auto interval_columns(HistoryInterval& row) {
  return std::tie(row.begins, row.completed, row.failed, row.failed_attempts);
}

Fields interval_fields(const HistoryInterval& row) {
  Fields fields;
  fields.add("at", Timestamp(row.begins));
  fields.add("completed", row.completed);
  fields.add("failed", row.failed).styled(row.failed > 0 ? Style::red : Style::plain);
  fields.add("failed_attempts", row.failed_attempts);
  return fields;
}

/// Intervals begin at multiples of `step`, so that a count does not move between two readings.
Result<std::vector<HistoryInterval>> read_queue_history(Tables& tables, const std::string& queue,
                                                        std::chrono::seconds step) {
  const auto now = POSTRIDER_TRY(tables.now());
  const Timestamp since(step * (now.time_since_epoch() / step - history_intervals));
  return tables.select(
      "queue_history",
      {{":queue", queue}, {":since", since}, {":step", std::int64_t{step.count()}}},
      interval_columns);
}

}  // namespace

CommandResult run_queue_history(const Call<QueueHistoryOptions>& options, Console& console) {
  const auto& chosen = options.flags;
  const auto window = POSTRIDER_TRY(duration_of(chosen.window, "--window"));
  if (window < min_history_window || window > max_history_window)
    return Failure(ExitCode::usage, "--window must be between 1m and 30d.");
  const auto session = POSTRIDER_TRY(open_session(options, console));
  auto tables = tables_of(session);
  const auto step = std::chrono::ceil<std::chrono::seconds>(window / history_intervals);
  const auto rows = POSTRIDER_TRY(read_queue_history(tables, chosen.queue, step));
  if (chosen.json) {
    console.print(printed({{"interval_ms", milliseconds(step).count()},
                           {"intervals", rows_json(rows, interval_fields)}}));
  } else if (rows.empty()) {
    console.print("No job has completed or failed in this time.\n");
  } else {
    console.print(rows_table(
        rows, interval_fields,
        {"at AS from", "completed", "failed", "failed_attempts AS failed attempts"}, console));
  }
  return ExitCode::ok;
}

}  // namespace postrider::cli
