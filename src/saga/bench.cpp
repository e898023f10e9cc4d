#include <postrider/saga/bench.hpp>

#include <algorithm>
#include <numeric>
#include <stdexcept>
#include <utility>

#include "core/sagas/saga_decisions.hpp"
#include "values/saga_json.hpp"

namespace postrider::testing {
namespace {

template <class T>
T value_or_throw(Result<T> result) {
  if (!result) throw std::logic_error(describe(result.error()));
  return std::move(result).value();
}

bool same_outcome(const core::SagaChange& one, const core::SagaChange& other) {
  const auto same_event = [](const NewEvent& a, const NewEvent& b) {
    return a.type == b.type && a.payload == b.payload && a.headers == b.headers;
  };
  return one.instance.saga_data == other.instance.saga_data &&
         value_or_throw(encode_progress(one.instance.progress)) ==
             value_or_throw(encode_progress(other.instance.progress)) &&
         std::ranges::equal(one.events, other.events, same_event);
}

/// `change` is what `input` made of `before`.
void check_crashes(const SagaDefinition& definition, const SagaInstance& before,
                   const SagaInput& input, const core::SagaChange& change) {
  const auto after_restart = [&](SagaInstance stored) {
    stored.progress =
        value_or_throw(decode_progress(value_or_throw(encode_progress(stored.progress))));
    return value_or_throw(core::deliver({&definition}, std::move(stored), input, change.now));
  };
  if (!same_outcome(change, after_restart(before))) {
    throw std::logic_error(
        "after a crash the same message has another outcome. Make the definition's functions "
        "depend only on their arguments.");
  }
  // A repeated signal is stopped by its receipt, and a parked instance holds repeats too.
  if (input.kind == SagaInputKind::signal || change.result == SagaResult::held) return;
  if (!after_restart(change.instance).events.empty())
    throw std::logic_error("a message that is delivered again takes effect again");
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
  const auto command =
      std::find_if(commands_.rbegin(), commands_.rend(), [&](const NewEvent& sent) {
        return saga_header_of(sent.headers, saga_header::step) == step;
      });
  if (command == commands_.rend())
    throw std::logic_error("step '" + step + "' has sent no command");
  return deliver({SagaInputKind::reply, command->headers.at(saga_header::command_id),
                  value_or_throw(content)});
}

SagaBench& SagaBench::deliver_signal(const Result<NewEvent>& event) {
  const auto made = value_or_throw(event);
  return deliver({SagaInputKind::signal, made.type, {AnswerKind::ok, "", made.payload}});
}

SagaBench& SagaBench::advance(SaturatedDuration duration) {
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

SagaBench& SagaBench::crash_at_every_commit() {
  crashes_ = true;
  return *this;
}

std::vector<SagaBench> SagaBench::permutations(const std::vector<Move>& moves) const {
  if (moves.size() > most_moves)
    throw std::logic_error("more than 7 moves have too many possible orders");
  std::vector<std::size_t> order(moves.size());
  std::iota(order.begin(), order.end(), 0U);
  std::vector<SagaBench> ends;
  do {
    auto& bench = ends.emplace_back(*this);
    for (const auto index : order)
      moves[index](bench);
  } while (std::ranges::next_permutation(order).found);
  return ends;
}

SagaBench& SagaBench::deliver(const SagaInput& input) {
  const auto change = value_or_throw(core::deliver({&definition_}, instance_, input, now_));
  if (crashes_) check_crashes(definition_, instance_, input, change);
  keep(change.instance, change.events);
  return *this;
}

void SagaBench::keep(const SagaInstance& instance, const std::vector<NewEvent>& events) {
  instance_ = instance;
  for (const auto& event : events) {
    if (event.headers.contains(saga_header::step) || !event.type.starts_with("saga."))
      commands_.push_back(event);
  }
}

}  // namespace postrider::testing
