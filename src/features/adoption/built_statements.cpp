#include "features/adoption/built_statements.hpp"

#include <map>
#include <utility>

#include <fmt/format.h>

#include "base/mutex.hpp"

namespace postrider::maintenance {
namespace {

/// Returns the kept copy of `text`, and its unique name.
const std::pair<const std::string, std::string>& keep_statement(std::string_view name,
                                                                std::string text) {
  static Mutex mutex;
  static std::map<std::string, std::string> kept;
  const MutexLock lock(mutex);
  return *kept.try_emplace(std::move(text), fmt::format("{}_{}", name, kept.size() + 1)).first;
}

}  // namespace

Result<SqlAnswer> run_built(SqlSession& session, std::string_view name, std::string text,
                            std::vector<SqlParameter> parameters, std::vector<SqlType> columns) {
  const auto* kept = &keep_statement(name, std::move(text));
  return session.run({kept->second, kept->first, std::move(parameters), std::move(columns)});
}

}  // namespace postrider::maintenance
