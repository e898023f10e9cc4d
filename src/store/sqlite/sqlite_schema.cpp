#include "store/sqlite/sqlite_schema.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "store/common/usable_schema.hpp"
#include "store_sqlite_sql.hpp"

namespace postrider::store::sqlite {
namespace {

namespace statements = sql::store_sqlite;

Error mismatch(std::string message) {
  return {ErrorCode::schema_mismatch, Disposition::stop, std::move(message), "sqlite", ""};
}

}  // namespace

Result<std::map<int, std::string>> applied_steps(SqliteConnection& connection) {
  std::map<int, std::string> steps;
  {
    auto table = connection.query(statements::schema_exists);
    const bool exists = table.next();
    if (auto read = table.result(); !read) return read.error();
    if (!exists) return steps;
  }
  auto rows = connection.query(statements::schema_applied);
  while (rows.next())
    steps.emplace(static_cast<int>(rows.integer(0)), rows.text(1));
  if (auto read = rows.result(); !read) return read.error();
  return steps;
}

Result<void> compare_schema(SqliteConnection& connection) {
  const auto applied = applied_steps(connection);
  if (!applied) return applied.error();
  const int newest = std::rbegin(statements::migrations)->number;
  const int has = applied->empty() ? 0 : applied->rbegin()->first;
  if (has > newest) {
    return mismatch(fmt::format(
        "the database is at schema {} and this build knows {}. Install the newer "
        "Postrider, or take it back with the `postrider migrate` that brought it there.",
        has, newest));
  }
  for (const auto& step : statements::migrations) {
    if (is_optional_step(step.number, has)) break;
    const auto found = applied->find(step.number);
    if (found != applied->end() && found->second == step.name) continue;
    if (found != applied->end()) {
      return mismatch(
          fmt::format("step {} of the database's schema is called {} and {} in this "
                      "build. Use the Postrider whose `postrider migrate` made it.",
                      step.number, found->second, step.name));
    }
    return mismatch(fmt::format(
        "the database is at schema {} and this build needs {}. Run `postrider migrate`.", has,
        newest));
  }
  return {};
}

}  // namespace postrider::store::sqlite
