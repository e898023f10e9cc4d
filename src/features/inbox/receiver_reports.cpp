#include "features/inbox/receiver_reports.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "features/common/statements.hpp"

namespace postrider::cli {
namespace {

constexpr milliseconds report_lifetime = std::chrono::hours(24);

std::vector<SqlType> report_columns() {
  using enum SqlType;
  return {text,    text,    text,    text,    text,    text, time,
          integer, integer, integer, integer, integer, time};
}

SqlValue nullable(const std::optional<std::int64_t>& value) {
  return value ? SqlValue(*value) : SqlValue();
}

ReceiverReport report_of(const SqlRow& row, Timestamp now) {
  const auto text = [&](std::size_t column) { return std::get<std::string>(row[column]); };
  const auto number = [&](std::size_t column) {
    const auto* const value = std::get_if<std::int64_t>(&row[column]);
    return value != nullptr ? std::optional(*value) : std::nullopt;
  };
  const auto age = [&](std::size_t column) {
    const auto* const at = std::get_if<Timestamp>(&row[column]);
    if (at == nullptr) return report_lifetime;
    return std::max(std::chrono::floor<milliseconds>(now - *at), milliseconds(0));
  };
  ReceiverReport report{text(0),
                        text(1),
                        text(2),
                        text(3),
                        text(4),
                        text(5),
                        age(6),
                        number(7),
                        number(8).value_or(0),
                        number(9).value_or(0),
                        number(10).value_or(0),
                        number(11)};
  if (const auto silence = age(12); silence >= receiver_grace) {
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

Result<void> write_receiver_report(SqlSession& session, const ReceiverReport& report) {
  const auto now = maintenance::database_time(session);
  if (!now) return now.error();
  const auto written = maintenance::run(session, "receiver_report_put",
                                        {{":id", report.id},
                                         {":consumer", report.consumer},
                                         {":queue", report.queue},
                                         {":process", report.process},
                                         {":state", report.state},
                                         {":detail", report.detail},
                                         {":since", Timestamp(*now - report.state_age)},
                                         {":lag", nullable(report.lag)},
                                         {":processed", report.processed},
                                         {":duplicates", report.duplicates},
                                         {":failed", report.failed},
                                         {":mean_duration_ms", nullable(report.mean_duration_ms)},
                                         {":now", *now}});
  if (!written) return written.error();
  const auto found = maintenance::run(session, "receiver_reports", {}, report_columns());
  if (!found) return found.error();
  for (const auto& row : found->rows) {
    const auto other = report_of(row, *now);
    const bool replaced = other.state == receiver_state::silent &&
                          other.consumer == report.consumer && other.queue == report.queue;
    if (!replaced && !has_expired(other)) continue;
    if (auto deleted = delete_receiver_report(session, other.id); !deleted) return deleted;
  }
  return {};
}

Result<void> delete_receiver_report(SqlSession& session, const std::string& id) {
  const auto deleted = maintenance::run(session, "receiver_report_delete", {{":id", id}});
  if (!deleted) return deleted.error();
  return {};
}

Result<std::vector<ReceiverReport>> read_receiver_reports(inspect::Tables& tables) {
  std::vector<ReceiverReport> reports;
  const auto rows = tables.select("receiver_reports", {}, report_columns());
  if (!rows && !inspect::is_table_unavailable(rows.error())) return rows.error();
  if (!rows || rows->empty()) return reports;
  const auto now = tables.now();
  if (!now) return now.error();
  for (const auto& row : *rows) {
    if (auto report = report_of(row, *now); !has_expired(report))
      reports.push_back(std::move(report));
  }
  return reports;
}

}  // namespace postrider::cli
