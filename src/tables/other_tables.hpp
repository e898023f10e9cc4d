#pragma once
/// \file
/// The statements that examine further sets of Postrider's tables in a database.

#include <optional>
#include <string>
#include <string_view>

#include <postrider/saga/store.hpp>

namespace postrider {

/// Returns a statement of the stores. With `qualifier`, which is a row of
/// `schema_other_sets`, it reads that set instead of the connection's own.
[[nodiscard]] std::string statement_on_set(SqlDialect dialect, std::string_view name,
                                           const std::optional<std::string>& qualifier);

}  // namespace postrider
