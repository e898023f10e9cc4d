#pragma once
/// \file
/// Runs one instance of a saga without a database, on the state machine that production uses.
///
/// A bench is a value: copy it to try several futures from one point. Its functions throw
/// `std::logic_error` where `Sagas` would return an error, and when they are misused.
///
/// Thread safety: one thread at a time.

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include <postrider/saga/builder.hpp>
#include <postrider/saga/instance.hpp>
#include <postrider/saga/participant.hpp>

namespace postrider::testing {

class SagaBench {
 public:
  /// Starts the instance.
  template <class Data>
  SagaBench(const Saga<Data>& definition, const Data& saga_data)
      : SagaBench(definition, FieldCodec<Data>::write(saga_data), Untyped{}) {}

  /// Answers the latest command of `step`, whether that is its action, its question or its undo.
  /// Local steps are answered in the same way; their functions are not called.
  template <DescribedStruct Reply = Succeeded>
  SagaBench& succeed(const std::string& step, const Reply& content = {}) {
    return reply(step, StepAnswer<Reply>(content).reply());
  }
  SagaBench& refuse(const std::string& step, const std::string& code) {
    return reply(step, SagaReply{AnswerKind::refused, code});
  }

  template <IntegrationEvent Signal>
  SagaBench& signal(const Signal& event) {
    return deliver_signal(make_event(event));
  }

  /// Lets time pass, and fires the timers that come due, in order.
  SagaBench& advance(SaturatedDuration duration);

  /// From now on the orchestrator dies before and after each commit: it handles the message again
  /// from the stored instance, and then receives it once more. Throws if that changes the outcome,
  /// as it does when a function of the definition reads a clock or keeps state.
  SagaBench& crash_at_every_commit();

  using Move = std::function<void(SagaBench&)>;
  static constexpr std::size_t most_moves = 7;  ///< 5,040 orders
  /// One copy of this bench for each order of `moves`, after they were made in that order.
  [[nodiscard]] std::vector<SagaBench> permutations(const std::vector<Move>& moves) const;

  [[nodiscard]] const SagaInstance& instance() const noexcept { return instance_; }
  /// All commands so far, retries included.
  [[nodiscard]] const std::vector<NewEvent>& commands() const noexcept { return commands_; }

 private:
  struct Untyped {};

  SagaBench(SagaDefinition definition, const Result<FieldValue>& saga_data, Untyped tag);
  SagaBench& reply(const std::string& step, const Result<SagaReply>& content);
  SagaBench& deliver_signal(const Result<NewEvent>& event);
  SagaBench& deliver(const SagaInput& input);
  void keep(const SagaInstance& instance, const std::vector<NewEvent>& events);

  SagaDefinition definition_;
  SagaInstance instance_;
  std::vector<NewEvent> commands_;
  Timestamp now_;
  bool crashes_ = false;
};

}  // namespace postrider::testing
