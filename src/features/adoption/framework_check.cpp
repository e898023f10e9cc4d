#include "features/adoption/framework_check.hpp"

#include <string>
#include <string_view>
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

class FrameworkCheck {
 public:
  FrameworkCheck(Tables& tables, const AdoptionPlan& plan, AdoptionPreview& preview)
      : tables_(tables), plan_(plan), table_(plan.table), row_(plan.table), preview_(preview) {}

  /// The rows of several consumers share the table, and `audience` tells them apart.
  Result<void> check_audience(const TableColumn& audience) {
    if (table_.has("filter")) return {};
    if (table_.has("listener")) return check_existing_copies(audience);
    if (plan_.earlier) return {};
    const auto names = POSTRIDER_TRY(list_values(row_.text(audience), ""));
    if (names.size() < 2) return {};
    preview_.concerns.push_back(fmt::format(
        "The rows are for different consumers, and all of them would be sent: {0} has {1}. Choose "
        "one with --map filter={0},filter_value=VALUE.",
        audience.name, fmt::join(names, ", ")));
    return {};
  }

  /// A listener has rows only for the types that it listens to.
  Result<void> check_filtered_listener(const TableColumn& audience) {
    if (table_.column("filter") != &audience || plan_.earlier == plan_.record) return {};
    preview_.notes.emplace_back("Only the events that the chosen listener receives are sent.");
    const auto types = POSTRIDER_TRY(list_values(
        row_.text("type"),
        fmt::format("HAVING max(CASE WHEN {} THEN 1 ELSE 0 END) = 0", row_.passes_filter())));
    if (types.empty()) return {};
    preview_.concerns.push_back(fmt::format(
        "The chosen listener has no row of these types, so they would not be sent: {}. Check "
        "filter_value, or leave out the filter.",
        fmt::join(types, ", ")));
    return {};
  }

 private:
  Result<void> check_existing_copies(const TableColumn& audience) {
    preview_.notes.emplace_back(
        "The rows of an event's several listeners become one event if their payloads are equal. If "
        "an event's JSON differs each time, choose one listener with --map "
        "filter=COLUMN,filter_value=VALUE.");
    if (preview_.rows_to_send == 0) return {};
    const auto types = POSTRIDER_TRY(list_values(
        row_.text("type"),
        fmt::format("HAVING count(DISTINCT {}) > 1 AND max(CASE WHEN {} THEN 1 ELSE 0 END) = 1",
                    row_.value(audience), plan_.rows_to_send)));
    if (types.empty()) return {};
    preview_.concerns.push_back(fmt::format(
        "Existing rows are sent once for each listener, with different ids, and these types have "
        "several: {}. Use --without-rows unless consumers can take such duplicates.",
        fmt::join(types, ", ")));
    return {};
  }

  /// Returns the first few values of `expression`.
  Result<std::vector<std::string>> list_values(const std::string& expression,
                                               std::string_view having) {
    const auto found =
        POSTRIDER_TRY(run_built(tables_, "adopted_audiences",
                                fmt::format("SELECT {} FROM {} GROUP BY 1 {} ORDER BY 1 LIMIT 5",
                                            expression, row_.from(), having),
                                {}, {SqlType::text}));
    std::vector<std::string> values;
    values.reserve(found.rows.size());
    for (const auto& each : found.rows)
      values.push_back(clean_text(string_in(each[0]), 200));
    return values;
  }

  Tables& tables_;
  const AdoptionPlan& plan_;
  const AdoptedTable& table_;
  RowSql row_;
  AdoptionPreview& preview_;
};

}  // namespace

Result<void> check_framework(Tables& tables, const AdoptionPlan& plan, AdoptionPreview& preview) {
  const auto* layout = find_layout(plan.table);
  if (layout == nullptr) return {};
  if (plan.record.method != AdoptionMethod::trigger && !layout->race.empty())
    preview.object_once(plan, std::string(layout->race));
  if (!plan.earlier) {
    preview.notes.push_back(
        fmt::format("This is a table of {}. {}", layout->framework, layout->advice));
  }
  const bool has_listeners = !layout->completed.empty();
  if (has_listeners && simplified_name(short_table_name(plan.table.name())).ends_with("archive")) {
    preview.object_once(plan,
                        "An archive gets a row only when its listener has succeeded, so other "
                        "events would not be sent. Adopt the table of publications instead.");
  }
  const auto* audience =
      layout->audience.empty() ? nullptr : column_like(plan.table, layout->audience);
  if (audience == nullptr) return {};
  FrameworkCheck check(tables, plan, preview);
  POSTRIDER_TRY(check.check_audience(*audience));
  return has_listeners ? check.check_filtered_listener(*audience) : Result<void>();
}

}  // namespace postrider::adoption
