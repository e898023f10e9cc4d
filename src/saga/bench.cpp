#include <postrider/saga/bench.hpp>

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "core/saga_decisions.hpp"

namespace postrider::testing {
namespace {

template <class T>
T value_or_throw(Result<T> result) {
  if (!result) throw std::logic_error(describe(result.error()));
  return std::move(result).value();
}

}  // namespace

SagaBench::SagaBench(SagaDefinition definition, const Result<FieldValue>& saga_data,
                     Untyped /*tag*/)
    : definition_(std::move(definition)) {
  if (const auto faults = validate(definition_); !faults.empty())
    throw std::logic_error(faults.front());
  const auto change =
      value_or_throw(core::start_saga(definition_, {"bench", value_or_throw(saga_data)}, now_));
  keep(change.instance, change.events);
}

SagaBench& SagaBench::reply(const std::string& step, const Result<SagaReply>& content) {
  const auto command = std::find_if(
      commands_.rbegin(), commands_.rend(),
      [&](const NewEvent& sent) { return sent.headers.at(saga_header::step) == step; });
  if (command == commands_.rend())
    throw std::logic_error("step '" + step + "' has sent no command");
  return deliver({SagaInputKind::reply, command->headers.at(saga_header::command_id),
                  value_or_throw(content)});
}

SagaBench& SagaBench::deliver_signal(const Result<NewEvent>& event) {
  const auto made = value_or_throw(event);
  return deliver({SagaInputKind::signal, made.type, {AnswerKind::ok, "", made.payload}});
}

SagaBench& SagaBench::advance(milliseconds duration) {
  const auto end = now_ + duration;
  // A parked instance holds its timers instead of applying them.
  while (instance_.progress.parked.empty()) {
    const auto timer = next_timer(instance_);
    if (!timer || timer->due_at > end) break;
    now_ = timer->due_at;
    deliver({SagaInputKind::timer, std::to_string(timer->generation)});
  }
  now_ = end;
  return *this;
}

SagaBench& SagaBench::deliver(const SagaInput& input) {
  const auto change = value_or_throw(core::deliver({&definition_}, instance_, input, now_));
  keep(change.instance, change.events);
  return *this;
}

void SagaBench::keep(const SagaInstance& instance, const std::vector<NewEvent>& events) {
  instance_ = instance;
  for (const auto& event : events) {
    if (event.headers.contains(saga_header::step)) commands_.push_back(event);
  }
}

}  // namespace postrider::testing
