#include "store/postgres/postgres_sql_call.hpp"

#include <algorithm>

#include "base/assert.hpp"

namespace postrider::store::postgres {
namespace {

/// Replaces each `:name` by the number of its parameter. The server infers the types.
std::string number_parameters(const SqlCall& call) {
  std::string sql;
  auto rest = call.text;
  for (auto colon = rest.find(':'); colon != std::string_view::npos; colon = rest.find(':')) {
    const auto end = rest.find_first_not_of("abcdefghijklmnopqrstuvwxyz_", colon + 1);
    const auto name = rest.substr(colon, end - colon);
    const auto found = std::ranges::find(call.parameters, name, &SqlParameter::name);
    POSTRIDER_ASSERT(found != call.parameters.end());
    sql.append(rest.substr(0, colon))
        .append("$")
        .append(std::to_string(found - call.parameters.begin() + 1));
    rest.remove_prefix(colon + name.size());
  }
  return sql.append(rest);
}

struct AppendParameter {
  Parameters& parameters;

  void operator()(std::monostate /*null*/) const { parameters.null(); }
  void operator()(std::int64_t value) const { parameters.integer(value); }
  void operator()(const std::string& value) const { parameters.text(value); }
  void operator()(Timestamp value) const { parameters.time(value); }
  void operator()(const SqlBytes& value) const { parameters.bytes(value.bytes); }
};

SqlRow read_row(const Rows& rows, int row, const std::vector<SqlType>& types) {
  SqlRow values(types.size());
  for (std::size_t i = 0; i < types.size(); ++i) {
    const auto column = static_cast<int>(i);
    if (rows.is_null(row, column)) continue;
    if (types[i] == SqlType::integer) values[i] = rows.integer(row, column);
    if (types[i] == SqlType::text) values[i] = std::string(rows.text(row, column));
    if (types[i] == SqlType::time) values[i] = rows.time(row, column);
  }
  return values;
}

}  // namespace

Result<SqlAnswer> run_sql_call(const SqlCall& call,
                               const std::function<Result<Rows>(const Call&)>& execute) {
  const auto sql = number_parameters(call);
  Call numbered{call.name, {}, sql};
  for (const auto& parameter : call.parameters)
    std::visit(AppendParameter{numbered.parameters}, parameter.value);
  const auto rows = execute(numbered);
  if (!rows) return rows.error();
  SqlAnswer answer{{}, rows->affected()};
  for (int row = 0; row < rows->size(); ++row)
    answer.rows.push_back(read_row(*rows, row, call.columns));
  return answer;
}

}  // namespace postrider::store::postgres
