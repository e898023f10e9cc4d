#pragma once
/// \file
/// Writes jobs inside a transaction that does more, such as firing a schedule.

#include <optional>

#include <postrider/job_operations.hpp>

#include "features/common/tables.hpp"

namespace postrider::cli {

/// Writes a job and its event, which both get `id`. Returns false and writes nothing if an open job
/// has the unique key.
///
/// Requires: `request` passes `check`, and has neither an aggregate nor `replace`.
[[nodiscard]] Result<bool> write_job(Tables& tables, const EnqueueRequest& request, const Uuid& id,
                                     Timestamp now);

}  // namespace postrider::cli
