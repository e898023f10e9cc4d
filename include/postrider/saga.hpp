#pragma once
/// \file
/// The orchestrator: business processes over several services that complete, or are undone in
/// reverse. See docs/sagas/declared.md.
///
/// `Sagas` has no thread and no connection. Each call joins a transaction of the caller and writes
/// there the receipt, the instance, its history, and its commands and timers as outbox events.
/// Whatever receives messages can drive it: a consumer, a job handler or a route of the relay.

#include <cstdint>
#include <memory>
#include <string>

#include <postrider/client.hpp>
#include <postrider/saga/builder.hpp>
#include <postrider/saga/instance.hpp>
#include <postrider/saga/store.hpp>

namespace postrider {

/// Thread safety: after the last `add`, any thread, each with a connection of its own.
class Sagas {
 public:
  /// Ownership: borrows `clock`, which must outlive it. Timers follow the database's clock.
  explicit Sagas(const Clock& clock = system_clock());
  ~Sagas();
  Sagas(Sagas&&) noexcept;
  Sagas& operator=(Sagas&&) noexcept;

  /// Registers one version of a saga. Events start the highest; an instance stays with its own.
  /// Errors: `config_invalid` with every fault of the definition, or when the version is taken.
  Result<void> add(SagaDefinition definition);

  /// Starts an instance and returns its id. Its first commands leave if the transaction commits.
  ///
  /// Blocking: until an open transaction that starts an instance with the same key has ended.
  /// Errors: `already_exists` when the key is taken, and then the transaction can go on;
  ///   `not_found` when the definition was not added; `no_transaction`; those of the database.
  template <class Data>
  Result<std::string> start(const SagaTransaction& transaction, const Saga<Data>& definition,
                            const Data& saga_data) const {
    const auto fields = FieldCodec<Data>::write(saga_data);
    if (!fields) return fields.error();
    return start(transaction, definition.graph, *fields);
  }
  Result<std::string> start(const SagaTransaction& transaction, const SagaGraph& graph,
                            const FieldValue& saga_data) const;

  /// Applies a reply, a timer, a signal or a start event, or runs a local step. Commit, then
  /// acknowledge the message.
  ///
  /// Order: any. Messages may be repeated, late, or overtake each other.
  /// Blocking: until other transactions on the same instance have ended.
  /// Errors: `not_found` for a signal without an instance, by the saga's `IfMissing`;
  ///   `invalid_argument` for a message that cannot be read; those of the database. After any
  ///   error roll back; its disposition says whether to deliver the message again.
  Result<SagaResult> handle(const SagaTransaction& transaction, const Event& message) const;

  /// How often `handle` has returned `result`, whether or not the caller then committed.
  [[nodiscard]] std::int64_t count(SagaResult result) const noexcept;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

/// Starts an instance in the application's transaction, and returns its id. Whoever has registered
/// the same definition drives it.
///
/// Errors: throws those of `Sagas::add` and `Sagas::start` as an `Exception`.
/// Cost: it checks the definition in each call, which `Sagas::start` does not.
template <class Data>
std::string start_saga(const Transaction& tx, const Saga<Data>& definition,
                       const std::type_identity_t<Data>& saga_data) {
  client_parts::check_one_set(tx);
  Sagas sagas;
  sagas.add(definition).value();
  return sagas.start(tx, definition, saga_data).value();
}

}  // namespace postrider
