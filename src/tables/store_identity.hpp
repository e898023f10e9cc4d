#pragma once
/// \file
/// What tells one store from another. It is row 0 of `postrider_schema`, which every role but the
/// writer may read. See docs/internals/identity.md.

#include <optional>
#include <string>

#include "tables/tables.hpp"

namespace postrider {

struct StoreIdentity {
  std::string id;  ///< a UUID in lower case
  /// Whether new sagas and adoptions derive their keys from it. Tasks always carry it.
  bool is_in_keys = false;
};

/// Returns nothing if the store has not reached step 027. Cost: one statement.
[[nodiscard]] inline Result<std::optional<StoreIdentity>> read_store_identity(Tables& tables) {
  const auto row = POSTRIDER_TRY(tables.first<std::string>("store_identity"));
  if (!row) return std::optional<StoreIdentity>();
  return std::optional(StoreIdentity{row->substr(0, row->find(' ')), row->ends_with(" keys")});
}

}  // namespace postrider
