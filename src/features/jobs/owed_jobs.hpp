#pragma once
/// \file
/// Shows the subscribers' jobs that have no row yet as the jobs that they will be. Such a job can
/// get its row at any time, so look here first, and let a row that is found afterwards count.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <postrider/job_operations.hpp>

#include "tables/tables.hpp"

namespace postrider::cli {

/// Returns the lowest and the highest number that an owed event can have, if there is any.
[[nodiscard]] Result<std::optional<std::pair<std::int64_t, std::int64_t>>> owed_bounds(
    Tables& tables);

/// `conditions` are those of a search, with the slice's `:low` and `:high`.
[[nodiscard]] Result<std::vector<JobDetail>> owed_jobs_in_slice(Tables& tables, std::int64_t low,
                                                                SqlParameters conditions);
/// Returns those of the jobs that are owed, and that meet `conditions` if there are any.
[[nodiscard]] Result<std::vector<JobDetail>> find_owed_jobs(Tables& tables,
                                                            std::span<const DeliveryId> ids,
                                                            SqlParameters conditions = {});
[[nodiscard]] Result<std::optional<JobDetail>> find_owed_job(Tables& tables, const DeliveryId& id);

/// Gives the job its row, if it has none, and so the earlier jobs of its key, which it would pass.
/// Requires: `tables` is a transaction. Errors: `invalid_argument` if that cannot be done now.
[[nodiscard]] Result<void> give_row_in_order(Tables& tables, const DeliveryId& id);

}  // namespace postrider::cli
