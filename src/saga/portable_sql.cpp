#include "saga/portable_sql.hpp"

#include <array>
#include <utility>

#include "saga_sql.hpp"
#include "store/common/dialect_texts.hpp"

namespace postrider::saga_sql {
namespace {

constexpr std::string_view instance_columns =
    "id, saga, version, fingerprint, saga_key, state, saga_data, progress, failure_code, "
    "stuck_reason, row_version, started_at, updated_at, finished_at, next_timer_at, parent_id";

constexpr auto saga_words = std::to_array<store::Placeholder>(
    {{"{instance}", instance_columns, instance_columns, instance_columns},
     {"{is_current}", "d.current = 1", "d.current", "d.current = 1"},
     {"{event_id}", ":id", "CAST(CAST(:id AS text) AS uuid)", ":id"},
     store::routed_at_placeholder});

Result<SqlAnswer> run(SqlSession& session, std::string_view name, Parameters parameters,
                      std::vector<SqlType> columns = {}) {
  return session.run(call_of(session, name, std::move(parameters), std::move(columns)));
}

}  // namespace

SqlCall call_of(const SqlSession& session, std::string_view name, Parameters parameters,
                std::vector<SqlType> columns) {
  static const auto& texts = *new store::DialectTexts(sql::saga::statements, saga_words);
  return texts.call(name, session.dialect(), std::move(parameters), std::move(columns));
}

Result<void> execute_queued(SqlSession& session, std::string_view name, Parameters parameters) {
  return session.run_queued(call_of(session, name, std::move(parameters)));
}

Result<std::vector<SqlRow>> query(SqlSession& session, std::string_view name, Parameters parameters,
                                  std::vector<SqlType> columns) {
  auto answer = run(session, name, std::move(parameters), std::move(columns));
  if (!answer) return answer.error();
  return std::move(answer->rows);
}

Result<void> execute(SqlSession& session, std::string_view name, Parameters parameters) {
  if (const auto answer = run(session, name, std::move(parameters)); !answer) return answer.error();
  return {};
}

Result<bool> try_write(SqlSession& session, std::string_view name, Parameters parameters) {
  const auto answer = run(session, name, std::move(parameters));
  if (answer) return answer->affected > 0;
  if (answer.error().code == ErrorCode::already_exists) return false;
  return answer.error();
}

Error changed_meanwhile() {
  return {ErrorCode::conflict, Disposition::retry,
          "another transaction changed the saga in the meantime. Repeat the whole transaction.",
          "saga", ""};
}

}  // namespace postrider::saga_sql
