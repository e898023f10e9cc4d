#include "runtime/receiver/receiver_reports.hpp"

#include <algorithm>
#include <utility>
#include <variant>

namespace postrider::runtime {
namespace {

constexpr milliseconds report_lifetime = std::chrono::hours(24);
constexpr milliseconds stopped_lifetime = std::chrono::days(30);

struct ReportRow {
  ReceiverReport report;
  Timestamp since;
  Timestamp reported_at;
};

auto report_columns(ReportRow& row) {
  auto& report = row.report;
  return std::tie(report.id, report.consumer, report.queue, report.process, report.state,
                  report.detail, row.since, report.lag, report.processed, report.duplicates,
                  report.failed, report.mean_duration_ms, row.reported_at);
}

ReceiverReport report_of(const ReportRow& row, Timestamp now) {
  const auto age = [&](Timestamp time) {
    return std::max(std::chrono::floor<milliseconds>(now - time), milliseconds(0));
  };
  auto report = row.report;
  report.state_age = age(row.since);
  if (const auto silence = age(row.reported_at); silence >= receiver_grace) {
    report.state = receiver_state::silent;
    report.detail = "The receiver has stopped reporting. It has crashed, or lost its database.";
    report.state_age = silence;
    report.lag.reset();
  }
  return report;
}

bool has_expired(const ReceiverReport& report) {
  return report.state == receiver_state::silent && report.state_age >= report_lifetime;
}

}  // namespace

Result<void> write_receiver_report(Tables& tables, const ReceiverReport& report) {
  const auto now = POSTRIDER_TRY(tables.now());
  const bool has_stopped = report.state == receiver_state::stopped;
  // Readers of every version skip a report that has expired, instead of taking it for a crash.
  const Timestamp reported_at = has_stopped ? now - stopped_lifetime : now;
  POSTRIDER_TRY(tables.execute("receiver_report_put",
                               {{":id", report.id},
                                {":consumer", report.consumer},
                                {":queue", report.queue},
                                {":process", report.process},
                                {":state", report.state},
                                {":detail", report.detail},
                                {":since", Timestamp(now - report.state_age)},
                                {":lag", value_or_null(report.lag)},
                                {":processed", report.processed},
                                {":duplicates", report.duplicates},
                                {":failed", report.failed},
                                {":mean_duration_ms", value_or_null(report.mean_duration_ms)},
                                {":now", reported_at}}));
  const auto found = POSTRIDER_TRY(tables.select("receiver_reports", {}, report_columns));
  for (const auto& row : found) {
    const auto other = report_of(row, now);
    const bool is_remembered =
        row.report.state == receiver_state::stopped && now - row.since < stopped_lifetime;
    const bool replaced = other.state == receiver_state::silent && other.id != report.id &&
                          other.consumer == report.consumer && other.queue == report.queue;
    if (!replaced && (is_remembered || !has_expired(other))) continue;
    POSTRIDER_TRY(tables.execute("receiver_report_delete", {{":id", other.id}}));
  }
  return {};
}

Result<std::optional<std::string>> find_earlier_consumer(Tables& tables,
                                                         const ReceiverReport& own) {
  std::optional<std::string> earlier;
  const auto rows = POSTRIDER_TRY(tables.select("receiver_reports", {}, report_columns));
  for (const auto& row : rows) {
    if (row.report.queue != own.queue) continue;
    if (row.report.consumer == own.consumer) return std::optional<std::string>();
    earlier = row.report.consumer;
  }
  return earlier;
}

Result<std::vector<ReceiverReport>> read_receiver_reports(Tables& tables) {
  std::vector<ReceiverReport> reports;
  const auto rows = tables.select("receiver_reports", {}, report_columns);
  if (!rows) return rows.error();
  if (rows->empty()) return reports;
  const auto now = POSTRIDER_TRY(tables.now());
  for (const auto& row : *rows) {
    if (auto report = report_of(row, now); !has_expired(report))
      reports.push_back(std::move(report));
  }
  return reports;
}

}  // namespace postrider::runtime
