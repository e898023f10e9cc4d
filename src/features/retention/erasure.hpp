#pragma once
/// \file
/// Removes the payloads and headers of finished events, with all that their jobs and deliveries may
/// have copied from them. Ids, order and the state of deliveries stay.

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <postrider/operations.hpp>

#include "features/retention/erasure_filter.hpp"
#include "tables/tables.hpp"

namespace postrider::maintenance {

struct EventSelection {
  std::optional<ErasureFilter> filter;              ///< Without it, only the sagas select events.
  std::optional<std::set<std::int64_t>> seqs = {};  ///< It limits the filter to these events.
  std::set<std::string> saga_ids = {};              ///< values of the header `saga-id`
};

struct ErasureSlice {
  ErasureCounts events;
  std::vector<DeliveryId> dead_letters;  ///< of those that are left
  std::optional<Seq> last;               ///< `after` of the next slice; nothing: there is none
};

/// Works on the next 1000 events behind `after` in one transaction, with a record in the audit.
/// Without `who` it only counts.
Result<ErasureSlice> erase_slice(Database& database, const EventSelection& selection, Seq after,
                                 const std::optional<Operator>& who, Deadline deadline);

}  // namespace postrider::maintenance
