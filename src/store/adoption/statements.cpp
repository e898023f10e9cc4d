#include "store/adoption/statements.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include <variant>

#include <fmt/format.h>

#include "base/mutex.hpp"

namespace postrider::adoption {
namespace {

/// Returns the kept copy of `text`, and its unique name.
const std::pair<const std::string, std::string>& keep_statement(std::string_view name,
                                                                std::string text) {
  static Mutex mutex;
  static auto& kept = *new std::map<std::string, std::string>;
  const MutexLock lock(mutex);
  return *kept.try_emplace(std::move(text), fmt::format("{}_{}", name, kept.size() + 1)).first;
}

// These start a parameter or a placeholder, or end a quote or the body of a function.
bool needs_escape(char c) {
  return c == ':' || c == '{' || c == '\\' || c == '\'' || c == '$' ||
         static_cast<unsigned char>(c) < ' ';
}

}  // namespace

Result<SqlAnswer> run_built(Tables& tables, std::string_view name, std::string text,
                            std::vector<SqlParameter> parameters, std::vector<SqlType> columns) {
  const auto* kept = &keep_statement(name, std::move(text));
  return tables.run({kept->second, kept->first, std::move(parameters), std::move(columns)});
}

Result<std::int64_t> count_rows(Tables& tables, const std::string& from) {
  const auto counted =
      run_built(tables, "adopted_count", "SELECT count(*) FROM " + from, {}, {SqlType::integer});
  if (!counted) return counted.error();
  return std::get<std::int64_t>(counted->rows.at(0).at(0));
}

std::string string_in(const SqlValue& value) {
  const auto* text = std::get_if<std::string>(&value);
  return text == nullptr ? "" : *text;
}

std::string sql_literal(SqlDialect dialect, std::string_view text) {
  const bool postgres = dialect == SqlDialect::postgres;
  const auto is_special = [&](char c) {
    return needs_escape(c) && (postgres || c != '$') && (dialect != SqlDialect::sqlite || c != ':');
  };
  if (std::ranges::none_of(text, is_special)) return fmt::format("'{}'", text);
  std::string escaped;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (!postgres) {
      escaped += fmt::format("{:02x}", byte);
    } else {
      escaped += is_special(c) ? fmt::format("\\x{:02x}", byte) : std::string(1, c);
    }
  }
  if (postgres) return fmt::format("E'{}'", escaped);
  if (dialect == SqlDialect::sqlite) return fmt::format("CAST(x'{}' AS text)", escaped);
  return fmt::format("_utf8mb4 x'{}'", escaped);
}

std::string escaped_postgres_name(std::string_view name) {
  if (std::ranges::none_of(name, needs_escape)) return std::string(name);
  std::string escaped;
  bool in_quotes = false;
  for (const char c : name) {
    if (c == '"' && !in_quotes && !escaped.ends_with('"')) escaped += "U&";
    if (c == '"') in_quotes = !in_quotes;
    escaped += in_quotes && needs_escape(c) ? fmt::format("\\{:04x}", static_cast<unsigned char>(c))
                                            : std::string(1, c);
  }
  return escaped;
}

}  // namespace postrider::adoption
