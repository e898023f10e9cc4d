#pragma once
/// \file
/// Keeps the subscribers' jobs without rows in a SQL database. It decides nothing.

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include <postrider/job_store.hpp>

#include "tables/tables.hpp"
#include "values/backlog_store.hpp"

namespace postrider {

/// Requires: `rows` is a SQL store. The result counts as that store, and shares its thread.
[[nodiscard]] std::unique_ptr<BacklogStore> backlog_store_of(JobStore& rows);

[[nodiscard]] Result<std::vector<StoredSubscriber>> read_subscribers(Tables& tables);

// The rest requires that `tables` is a transaction.

/// Locks all subscribers, gives every reserved job its row, and returns the subscribers.
[[nodiscard]] Result<std::vector<StoredSubscriber>> end_all_reservations(Tables& tables);
[[nodiscard]] Result<void> store_subscribers(Tables& tables,
                                             const std::vector<StoredSubscriber>& stored,
                                             const std::vector<StoredSubscriber>& wanted);

/// The numbers of events, by route.
using OwedSeqs = std::map<std::string, std::vector<std::int64_t>>;
/// Gives these jobs their rows, if they have none, so that the transaction can change them.
/// Requires: it ends each of them that waits, or the earlier jobs of its key are among them.
[[nodiscard]] Result<void> give_owed_jobs_rows(Tables& tables, OwedSeqs jobs);

}  // namespace postrider
