#pragma once
/// \file
/// Runs one instance of a saga without a database, on the state machine that production uses.
///
/// A bench is a value: copy it to try several orders of replies from one point. Its functions throw
/// `std::logic_error` where `Sagas` would return an error, and when they are misused.
///
/// Thread safety: one thread at a time.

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
  SagaBench& advance(milliseconds duration);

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
};

}  // namespace postrider::testing
