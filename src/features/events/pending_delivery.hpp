#pragma once
/// \file
/// An operator's changes of a delivery that is still pending.

#include <cstdint>

#include <postrider/operations.hpp>
#include <postrider/saga/store.hpp>

namespace postrider::inspect {

enum class PendingChange : std::uint8_t {
  discard,   ///< gives it up, so that later events of its aggregate can go
  make_due,  ///< ends the wait for its next attempt
};

/// Applies `change` and audits it, in one transaction. A relay notices at its next lease renewal.
///
/// Errors: `not_found`; `invalid_argument` for a job, for a delivery that is not pending, and for
///   `make_due` before the event's own `available_at`.
Result<void> change_pending(SagaStore& database, const DeliveryId& id, PendingChange change,
                            const Operator& who, Deadline deadline);

}  // namespace postrider::inspect
