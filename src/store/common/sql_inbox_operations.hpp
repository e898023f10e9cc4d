#pragma once
/// \file
/// `InboxOperations` for every SQL database.

#include <functional>
#include <memory>

#include <postrider/inbox_operations.hpp>

#include "store/common/inbox_sql.hpp"

namespace postrider::store::inbox {

using Body = std::function<Result<void>(const Run&)>;
/// Runs the body in one transaction, which its error rolls back.
using Transact = std::function<Result<void>(Deadline, const Body&)>;

[[nodiscard]] std::unique_ptr<InboxOperations> make_operations(Transact transact);

}  // namespace postrider::store::inbox
