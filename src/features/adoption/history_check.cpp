#include "features/adoption/history_check.hpp"

#include <algorithm>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/try.hpp"
#include "base/utf8.hpp"
#include "store/adoption/layouts.hpp"
#include "store/adoption/row_sql.hpp"
#include "store/adoption/statements.hpp"

namespace postrider::adoption {
namespace {

using Sign = Result<std::optional<std::string>>;

/// A table without times is taken for a log of old events if it has more rows than this.
constexpr std::int64_t max_plausible_backlog = 1000;

bool means_sent(const std::string& status) {
  static const auto words = split_words(
      "sent published processed done complete completed succeeded success successful delivered "
      "dispatched acked acknowledged relayed finished handled ok",
      ' ');
  return std::ranges::find(words, simplified_name(status)) != words.end();
}

bool means_waiting(const std::string& status) {
  static const auto words = split_words(
      "new pending created queued ready waiting scheduled unsent unpublished unprocessed", ' ');
  return std::ranges::find(words, simplified_name(status)) != words.end();
}

/// Whether the adoption ignores this column, and its name is safe in a statement and in advice.
bool is_unused(const AdoptedTable& table, const TableColumn& column) {
  return !maps_column(table.mapping(), column.name) &&
         column.name.find_first_of(":{}'`\"\\$") == std::string::npos;
}

bool is_status(const TableColumn& column) {
  const auto name = simplified_name(column.name);
  return name.find("status") != std::string::npos || name.ends_with("state");
}

/// Returns the most frequent values of `column` in the rows that meet `condition`, with counts.
Result<std::vector<std::pair<std::string, std::int64_t>>> count_statuses(
    Tables& tables, const RowSql& row, const TableColumn& column, const std::string& condition) {
  const auto found = POSTRIDER_TRY(run_built(
      tables, "adopted_statuses",
      fmt::format("SELECT substr({}, 1, 40), count(*) FROM {} WHERE {} GROUP BY 1 ORDER BY 2 DESC, "
                  "1 LIMIT 8",
                  row.text(column), row.from(), condition),
      {}, {SqlType::text, SqlType::integer}));
  std::vector<std::pair<std::string, std::int64_t>> statuses;
  statuses.reserve(found.rows.size());
  for (const auto& each : found.rows)
    statuses.emplace_back(clean_text(string_in(each[0]), 40), std::get<std::int64_t>(each[1]));
  return statuses;
}

class HistoryCheck {
 public:
  HistoryCheck(Tables& tables, const AdoptionPlan& plan, std::int64_t count)
      : tables_(tables), plan_(plan), table_(plan.table), row_(plan.table), count_(count) {}

  /// A column that the adoption does not use may tell the sent rows from the others.
  Sign in_column(const TableColumn& column) {
    if (!is_unused(table_, column)) return std::optional<std::string>();
    if (is_status(column)) return in_status(column);
    const bool is_marker = column.kind == ColumnKind::boolean || column.type == "tinyint(1)" ||
                           (column.kind == ColumnKind::time && !column.required);
    if (is_usual_name("sent", column.name) || (is_marker && !table_.has("sent")))
      return in_marker(column);
    return std::optional<std::string>();
  }

  /// A reader that keeps its position elsewhere, as Debezium does, leaves old rows unmarked.
  Sign in_age() {
    std::optional<std::string> sign;
    if (table_.has("sent")) {
      const auto marked = count_rows(
          tables_,
          fmt::format("(SELECT 1 AS one FROM {} WHERE NOT coalesce({}, false) LIMIT 1) AS m",
                      row_.from(), row_.unsent()));
      if (!marked) return marked.error();
      if (*marked > 0) return sign;
    }
    if (!table_.has_time("created_at")) {
      if (count_ <= max_plausible_backlog) return sign;
      return std::optional(fmt::format(
          "Nothing in the table shows which of its {} rows have been sent before, so all would be "
          "sent. Use --without-rows, or delete the old rows first.",
          count_));
    }
    const auto old =
        count_where(fmt::format("{} < {} - 86400", row_.seconds("created_at"), row_.seconds_now()));
    if (!old) return old.error();
    if (*old == 0) return sign;
    return std::optional(fmt::format(
        "{} of the {} rows are older than a day, and no row is marked as sent, so they may have "
        "been sent before. Use --since TIME, or --without-rows.",
        *old, count_));
  }

 private:
  Result<std::int64_t> count_where(const std::string& condition) {
    return count_rows(
        tables_, fmt::format("{} WHERE {} AND {}", row_.from(), plan_.rows_to_send, condition));
  }

  Sign in_status(const TableColumn& column) {
    // Spring Modulith gives a row the status PUBLISHED before it is completed.
    const auto* marker = table_.column("sent");
    if (marker != nullptr && simplified_name(marker->name) == "completiondate")
      return std::optional<std::string>();
    const auto found = POSTRIDER_TRY(count_statuses(tables_, row_, column, plan_.rows_to_send));
    std::vector<std::string> counts;
    std::string sent;
    std::vector<std::string> waiting;
    for (const auto& [status, count] : found) {
      counts.push_back(fmt::format("{} \"{}\"", count, status));
      if (means_sent(status) && sent.empty()) sent = status;
      if (means_waiting(status)) waiting.push_back(status);
    }
    if (sent.empty() && (table_.has("sent") || counts.size() < 2))
      return std::optional<std::string>();
    // A wrong guess, such as FAILED, would leave every new row unsent.
    return std::optional(fmt::format(
        "The column {0} suggests that some of the rows have been sent before: it has {1}. To send "
        "only the others, add --map sent={0},unsent_value={2},sent_value={3}. Only rows with "
        "unsent_value are sent, so it must be the status that the application gives a new row.",
        column.name, fmt::join(counts, ", "), waiting.size() == 1 ? waiting.front() : "VALUE",
        sent.empty() ? "VALUE" : sent));
  }

  Sign in_marker(const TableColumn& column) {
    auto is_set = row_.value(column) + " IS NOT NULL";
    if (column.kind == ColumnKind::boolean) is_set = row_.value(column) + " <> false";
    if (column.kind == ColumnKind::integer) is_set = row_.value(column) + " <> 0";
    const auto set = count_where(is_set);
    if (!set) return set.error();
    // A column that is set in all rows, such as updated_at, tells nothing unless its name does.
    if (*set == 0 || (*set == count_ && !is_usual_name("sent", column.name)))
      return std::optional<std::string>();
    return std::optional(fmt::format(
        "The column {0} is set in {1} of the {2} rows, which may have been sent before. To send "
        "only the others, add --map sent={0}.",
        column.name, *set, count_));
  }

  Tables& tables_;
  const AdoptionPlan& plan_;
  const AdoptedTable& table_;
  RowSql row_;
  std::int64_t count_;
};

}  // namespace

Sign find_sent_history(Tables& tables, const AdoptionRequest& request, const AdoptionPlan& plan,
                       std::int64_t count) {
  const bool by_trigger = plan.record.method == AdoptionMethod::trigger;
  if (by_trigger && plan.earlier && !request.since) {
    return std::optional(fmt::format(
        "The trigger may have forwarded some of these {} rows before: a row without a UUID, or "
        "whose event has been purged, would be sent again. Add --since with the time at which the "
        "trigger stopped.",
        count));
  }
  // The plan has left out the completed rows, unless the operator has asked for a span of time.
  if (by_trigger && completion_column(plan.table) != nullptr) return std::optional<std::string>();
  HistoryCheck check(tables, plan, count);
  for (const auto& column : plan.table.columns()) {
    if (auto sign = check.in_column(column); !sign || *sign) return sign;
  }
  // Where rows are deleted once they are sent, an old row is simply late. Only the operator knows
  // whether the former reader has deleted them too.
  const bool are_late =
      plan.record.method == AdoptionMethod::delete_rows && request.with_rows.has_value();
  if (request.since || plan.earlier || are_late) return std::optional<std::string>();
  return check.in_age();
}

Sign find_waiting_rows(Tables& tables, const AdoptionPlan& plan) {
  const RowSql row(plan.table);
  for (const auto& column : plan.table.columns()) {
    if (!is_unused(plan.table, column) || !is_status(column)) continue;
    const auto found = count_statuses(tables, row, column, row.unsent());
    // A trigger that copies no old row needs no privilege to read the table.
    if (!found && found.error().code == ErrorCode::permission_denied) break;
    if (!found) return found.error();
    for (const auto& [status, count] : *found) {
      if (!means_waiting(status)) continue;
      return std::optional(fmt::format(
          "The column {0} is \"{1}\" in {2} rows, which a trigger would leave behind. To send "
          "them, add --map sent={0},unsent_value={1},sent_value=VALUE. Otherwise add "
          "--without-rows.",
          column.name, status, count));
    }
  }
  return std::optional<std::string>();
}

}  // namespace postrider::adoption
