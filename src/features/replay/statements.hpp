#pragma once
#include <string_view>
#include <vector>

#include <postrider/saga/store.hpp>

namespace postrider::replay {

/// Prepares a call of the statement `name` of sql/replay.sql. Requires: `name` is a literal.
[[nodiscard]] SqlCall statement(SqlDialect dialect, std::string_view name,
                                std::vector<SqlParameter> parameters = {},
                                std::vector<SqlType> columns = {});

}  // namespace postrider::replay
