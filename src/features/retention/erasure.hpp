#pragma once
/// \file
/// Removes payload, headers and job checkpoints of finished events, and the excerpts of their
/// failures. Ids, order and the state of deliveries stay.

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <postrider/operations.hpp>

#include "tables/tables.hpp"

namespace postrider::maintenance {

/// All that is set must hold.
struct ErasureFilter {
  std::optional<Aggregate> aggregate;
  std::optional<milliseconds> older_than;  ///< since the event was written, by the database's clock
  std::optional<std::set<std::string>> saga_ids = {};  ///< values of the header `saga-id`
};

struct ErasureSlice {
  std::int64_t erased = 0;
  std::int64_t unfinished = 0;           ///< selected, but their content is still needed
  std::vector<DeliveryId> dead_letters;  ///< of the unfinished ones
  std::optional<Seq> last;               ///< `after` of the next slice; nothing: there is none
};

/// Works on the next 1000 events behind `after` in one transaction, with a record in the audit.
/// Without `who` it only counts.
Result<ErasureSlice> erase_slice(Database& database, const ErasureFilter& filter, Seq after,
                                 const std::optional<Operator>& who, Deadline deadline);

}  // namespace postrider::maintenance
