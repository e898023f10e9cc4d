#include "features/common/tables.hpp"

#include <algorithm>
#include <array>

#include "base/assert.hpp"
#include "features_sql.hpp"
#include "store/common/dialect_texts.hpp"

namespace postrider::inspect {
namespace {

// The number after routed_at ranks the event's deliveries; see `summary_of_rank`. Long headers are
// cut here and read again one by one, which bounds the size of a result.
constexpr std::string_view event_columns = R"(e.seq, CAST(e.id AS CHAR(36)), e.aggregate_type,
  e.aggregate_id, e.aggregate_version, e.type, e.content_type, {payload_size}, e.created_at,
  e.available_at, {routed_at},
  (
    SELECT CAST(max(CASE d.status
      WHEN 'held' THEN 4 WHEN 'failed' THEN 3 WHEN 'pending' THEN 2 WHEN 'dispatched' THEN 2
      WHEN 'completed' THEN 0 ELSE 1 END) AS {integer})
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE d.event_seq = e.seq AND {current}),
  CASE WHEN :by_header <> '' OR :text <> '' THEN substr(e.headers, 1, 4096) END)";

// An empty parameter switches its condition off. These conditions only narrow the candidates: the
// caller compares each one exactly.
constexpr std::string_view event_conditions = R"((:type = '' OR e.type = :type)
  AND (
    :aggregate_id = ''
    OR (e.aggregate_id = :aggregate_id AND e.aggregate_type = :aggregate_type))
  AND (:by_time = '' OR (e.created_at >= :since AND e.created_at <= :until))
  AND (:state <> 'unrouted' OR {routed_at} IS NULL)
  AND (:state <> 'routed' OR {routed_at} IS NOT NULL)
  AND (:by_header = '' OR ({has_value} AND {find}(e.headers, :name_part) > 0))
  AND (
    :text = '' OR e.seq = :text_seq OR e.aggregate_id = :text OR e.type = :text
    OR {has_value}))";

// The ways in which a header's value may be written; see `value_patterns`.
constexpr std::string_view has_value = R"((
    {find}(e.headers, :quoted) > 0
    OR {find}(e.headers, :after_colon) > 0
    OR {find}(e.headers, :after_space) > 0))";

constexpr auto inspect_placeholders = std::to_array<store::Placeholder>({
    {"{event_columns}", event_columns, event_columns, event_columns},
    {"{event_conditions}", event_conditions, event_conditions, event_conditions},
    {"{has_value}", has_value, has_value, has_value},
    {"{payload_size}", "coalesce(length(CAST(e.payload AS BLOB)), length(e.payload_bytes), 0)",
     "CAST(coalesce(octet_length(e.payload), octet_length(e.payload_bytes), 0) AS bigint)",
     "coalesce(octet_length(e.payload), octet_length(e.payload_bytes), 0)"},
    {"{current}", "d.current = 1", "d.current", "d.current = 1"},
    {"{find}", "instr", "strpos", "instr"},
    {"{for_update}", "", "FOR NO KEY UPDATE", "FOR UPDATE"},
    {"{id}", ":id", "CAST(CAST(:id AS text) AS uuid)", ":id"},
});

Result<std::vector<SqlRow>> rows_in(Result<SqlAnswer> answer) {
  if (!answer) return answer.error();
  return std::move(answer->rows);
}

Result<Timestamp> time_in(const Result<std::vector<SqlRow>>& rows) {
  if (!rows) return rows.error();
  return std::get<Timestamp>(rows->at(0).at(0));
}

}  // namespace

SqlCall statement(std::string_view name, SqlDialect dialect, std::vector<SqlParameter> parameters,
                  std::vector<SqlType> columns) {
  static const store::DialectTexts texts(sql::features::statements, inspect_placeholders);
  return texts.call(name, dialect, std::move(parameters), std::move(columns));
}

Result<std::vector<SqlRow>> Tables::select(std::string_view name,
                                           std::vector<SqlParameter> parameters,
                                           std::vector<SqlType> columns) {
  const auto call = statement(name, dialect(), std::move(parameters), std::move(columns));
  return rows_in(reader_->select(call, Deadline::after(timeout_)));
}

// SQLite runs in this process, so its clock is ours.
Result<Timestamp> Tables::now() {
  if (dialect() == SqlDialect::sqlite) return system_clock().wall();
  return time_in(select("clock", {}, {SqlType::time}));
}

Result<Timestamp> current_time(SqlSession& session) {
  if (session.dialect() == SqlDialect::sqlite) return system_clock().wall();
  return time_in(execute(session, "clock", {}, {SqlType::time}));
}

Result<std::vector<SqlRow>> execute(SqlSession& session, std::string_view name,
                                    std::vector<SqlParameter> parameters,
                                    std::vector<SqlType> columns) {
  return rows_in(
      session.run(statement(name, session.dialect(), std::move(parameters), std::move(columns))));
}

bool is_table_unavailable(const Error& error) {
  return error.code == ErrorCode::schema_mismatch || error.code == ErrorCode::permission_denied;
}

}  // namespace postrider::inspect
