#include "saga/portable_sql.hpp"

#include <array>
#include <map>
#include <utility>

#include "saga_sql.hpp"

namespace postrider::saga_sql {
namespace {

/// In the order of `SqlDialect`.
template <class T>
using PerDialect = std::array<T, 3>;

struct Fragment {
  std::string_view placeholder;
  PerDialect<std::string_view> text;
};

constexpr std::string_view do_nothing = "ON CONFLICT DO NOTHING";
constexpr std::string_view instance_columns =
    "id, saga, version, fingerprint, saga_key, state, saga_data, progress, failure_code, "
    "stuck_reason, row_version, started_at, updated_at, finished_at";

constexpr std::array fragments{
    Fragment{"{now}",
             {"strftime('%Y-%m-%dT%H:%M:%f', 'now') || '000Z'", "clock_timestamp()",
              "utc_timestamp(6)"}},
    // SQLite has one writer at a time.
    Fragment{"{for_update}", {"", "FOR UPDATE", "FOR UPDATE"}},
    // MariaDB reports the duplicate and undoes that statement alone; see `try_write`.
    Fragment{"{if_absent}", {do_nothing, do_nothing, ""}},
    // There a reported duplicate leaves a shared lock, and two who upgrade theirs deadlock.
    Fragment{"{or_keep_barrier}", {do_nothing, do_nothing, "ON DUPLICATE KEY UPDATE step = step"}},
    Fragment{"{instance}", {instance_columns, instance_columns, instance_columns}},
};

void replace_once(std::string& text, std::string_view what, std::string_view with) {
  if (const auto at = text.find(what); at != std::string::npos) text.replace(at, what.size(), with);
}

std::map<std::string_view, PerDialect<std::string>> render_statements() {
  std::map<std::string_view, PerDialect<std::string>> rendered;
  for (const auto& statement : sql::saga::statements) {
    auto& texts = rendered[statement.name];
    for (std::size_t dialect = 0; dialect < texts.size(); ++dialect) {
      texts[dialect] = statement.text;
      for (const auto& fragment : fragments)
        replace_once(texts[dialect], fragment.placeholder, fragment.text[dialect]);
    }
  }
  return rendered;
}

Result<SqlAnswer> run(SqlSession& session, std::string_view name, Parameters parameters,
                      std::vector<SqlType> columns = {}) {
  static const auto statements = render_statements();
  const auto& text = statements.at(name)[static_cast<std::size_t>(session.dialect())];
  auto answer = session.run({name, text, std::move(parameters), std::move(columns)});
  // A store quotes a statement that is not one of its own; the name says as much.
  if (!answer) replace_once(answer.error().message, text, name);
  return answer;
}

}  // namespace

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
