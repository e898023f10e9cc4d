#pragma once
/// \file
/// The orchestrator's tables within one transaction. Locks are taken in the order receipt, key,
/// instance.

#include <optional>
#include <string>
#include <vector>

#include <postrider/content_hash.hpp>

#include "core/sagas/saga_machine.hpp"
#include "tables/tables.hpp"

namespace postrider::saga_sql {

/// The error for a row that another transaction changed between two statements.
[[nodiscard]] Error changed_meanwhile();

/// Ownership: borrows the transaction and the clock.
class SagaTables : public Tables {
 public:
  SagaTables(const SagaTransaction& transaction, const Clock& clock)
      : Tables(transaction.session()), clock_(clock) {}

  [[nodiscard]] const Clock& clock() const { return clock_; }
  /// Returns the time by the database's clock, unless the given clock takes its place.
  Result<Timestamp> current_time();

  /// False when `saga` has seen this message before.
  Result<bool> claim_receipt(const std::string& saga, const std::string& message_id,
                             const ContentHash& hash);
  /// False when another instance keeps the key.
  Result<bool> claim_key(const SagaInstance& instance, bool reuse);

  /// Runs one of the statements that select instances.
  Result<std::vector<SagaInstance>> instances(std::string_view statement, SqlParameters parameters);
  /// Errors of these three: `not_found`, after which the transaction can go on.
  Result<SagaInstance> get(const std::string& id) { return one("saga_get", id); }
  Result<SagaInstance> lock(const std::string& id) { return one("saga_lock", id); }
  Result<SagaInstance> lock_by_key(const std::string& saga, const std::string& key);

  /// Errors: `unavailable` if instances of this version were started only with other definitions.
  Result<void> check_unchanged(const SagaGraph& graph, const std::string& print);
  Result<void> add_graph(const SagaGraph& graph, const std::string& print, const std::string& json);
  Result<SagaGraph> graph_of(const SagaInstance& instance);

  /// Returns when the event has left the outbox, or nothing if a route has yet to try it.
  Result<std::optional<Timestamp>> departure_of(const std::string& event_id);

  /// Writes the instance, its history and its events. Errors: `conflict` when the row no longer has
  /// the version that was read.
  Result<void> save(core::SagaChange& change);
  Result<void> append_history(const core::SagaChange& change);
  /// Deletes those that have not changed since they were read, and returns their number.
  Result<std::int64_t> remove(std::span<const SagaInstance> instances);

  Result<void> emit(const NewEvent& event) { return add({&event, 1}); }

 private:
  using Tables::now;
  Result<SagaInstance> one(std::string_view statement, const std::string& id);
  Result<void> write_row(const SagaInstance& instance);
  Result<void> release_resources(SagaInstance& instance);

  const Clock& clock_;
};

}  // namespace postrider::saga_sql
