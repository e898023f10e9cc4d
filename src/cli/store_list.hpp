#pragma once
/// \file
/// Finds the stores of a configuration with [stores], through the pools of this process.

#include "cli/session.hpp"
#include "runtime/stores/store_list.hpp"

namespace postrider::cli {

using runtime::StoreList;

[[nodiscard]] inline StoreList list_stores(const Session& all) {
  return runtime::list_stores(all, pool_of_process);
}

}  // namespace postrider::cli
