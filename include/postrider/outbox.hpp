#pragma once
/// \file
/// The options of `postrider::add`, and its form for code that passes errors on as a `Result`.

#include <optional>
#include <span>
#include <vector>

#include <postrider/event.hpp>
#include <postrider/ids.hpp>
#include <postrider/result.hpp>
#include <postrider/schema.hpp>

namespace postrider {

class Transaction;

struct OutboxOptions {
  SchemaNames names = {};  ///< those of the migration
  /// Lower `payload_bytes` to what your destinations take, so that the writer gets the error.
  EventLimits limits = {.payload_bytes = EventLimits::most_payload_bytes};
};

/// Calls `add` and `add_all` of postrider/client.hpp in one transaction, and returns their errors
/// instead of throwing them. `unit_of_work` passes one to its work.
///
/// Ownership: borrows the transaction.
class Outbox {
 public:
  explicit Outbox(const Transaction& tx) : tx_(&tx) {}

  Result<EventId> add(const NewEvent& event);
  Result<EventId> add(const NewEvent& event, const IdempotencyKey& key);
  Result<std::vector<EventId>> add_all(std::span<const NewEvent> events);

  /// The error of the first call that has failed.
  [[nodiscard]] const std::optional<Error>& failure() const noexcept { return failure_; }

 private:
  const Transaction* tx_;
  std::optional<Error> failure_;
};

}  // namespace postrider
