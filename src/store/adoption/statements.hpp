#pragma once
/// \file
/// Runs the SQL of adoptions, and quotes what goes into it.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "tables/tables.hpp"

namespace postrider::adoption {

inline constexpr std::string_view adoptions_table = "{schema}{prefix}outbox_adoptions";
inline constexpr std::string_view skips_table = "{schema}{prefix}outbox_adoption_skips";

/// Runs a statement that names a table of the application. A connection caches what it has prepared
/// by the name or the address of a statement. So each distinct `text` is kept until the process
/// ends, and must not contain values that vary.
///
/// Thread safety: any thread.
Result<SqlAnswer> run_built(Tables& tables, std::string_view name, std::string text,
                            std::vector<SqlParameter> parameters = {},
                            std::vector<SqlType> columns = {});

/// Runs "SELECT count(*) FROM `from`".
[[nodiscard]] Result<std::int64_t> count_rows(Tables& tables, const std::string& from);

/// The string of a column, which is empty for NULL.
[[nodiscard]] std::string string_in(const SqlValue& value);

/// `text` as an SQL string in which nothing can be mistaken for a parameter or a placeholder.
[[nodiscard]] std::string sql_literal(SqlDialect dialect, std::string_view text);
/// The same for a name that PostgreSQL has quoted already, such as `public."Outbox"`.
[[nodiscard]] std::string escaped_postgres_name(std::string_view name);

}  // namespace postrider::adoption
