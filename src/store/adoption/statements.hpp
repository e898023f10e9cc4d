#pragma once
/// \file
/// Runs the SQL of adoptions, and quotes what goes into it.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/saga/store.hpp>

namespace postrider::adoption {

inline constexpr std::string_view adoptions_table = "{schema}{prefix}outbox_adoptions";
inline constexpr std::string_view skips_table = "{schema}{prefix}outbox_adoption_skips";

/// Runs a statement of sql/adoption.sql.
Result<SqlAnswer> run_named(SqlSession& session, std::string_view name,
                            std::vector<SqlParameter> parameters = {},
                            std::vector<SqlType> columns = {});

/// The same statement for `SqlSession::run_queued` and `run_all`.
[[nodiscard]] SqlCall named_call(const SqlSession& session, std::string_view name,
                                 std::vector<SqlParameter> parameters,
                                 std::vector<SqlType> columns = {});

/// Runs a statement that names a table of the application. A connection caches what it has prepared
/// by the name or the address of a statement. So each distinct `text` is kept until the process
/// ends, and must not contain values that vary.
///
/// Thread safety: any thread.
Result<SqlAnswer> run_built(SqlSession& session, std::string_view name, std::string text,
                            std::vector<SqlParameter> parameters = {},
                            std::vector<SqlType> columns = {});

/// Runs "SELECT count(*) FROM `from`".
[[nodiscard]] Result<std::int64_t> count_rows(SqlSession& session, const std::string& from);

/// The string of a column, which is empty for NULL.
[[nodiscard]] std::string string_in(const SqlValue& value);

/// `text` as an SQL string in which nothing can be mistaken for a parameter or a placeholder.
[[nodiscard]] std::string sql_literal(SqlDialect dialect, std::string_view text);
/// The same for a name that PostgreSQL has quoted already, such as `public."Outbox"`.
[[nodiscard]] std::string escaped_postgres_name(std::string_view name);

}  // namespace postrider::adoption
