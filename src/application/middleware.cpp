#include "application/middleware.hpp"

#include <algorithm>
#include <exception>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>

namespace postrider::app_parts {
namespace {

StepFunctions::Run inside_chain(const std::vector<Middleware>& chain, const std::string& step,
                                StepFunctions::Run run) {
  if (!run) return run;
  return [&chain, step, run = std::move(run)](const SagaTransaction& tx, const FieldValue& data) {
    const auto& event = static_cast<const OrchestratorTransaction&>(tx).event;
    std::optional<Result<SagaReply>> reply;
    static_cast<void>(call_through(chain, {HandlerInfo::Kind::saga_step, step, event}, [&] {
      if (reply.emplace(run(tx, data))) return JobOutcome::done();
      return JobOutcome::retry(to_string(reply->error().code), reply->error().message);
    }));
    return *std::move(reply);
  };
}

}  // namespace

// NOLINTNEXTLINE(misc-no-recursion): the chain gets shorter with each call.
JobOutcome call_through(std::span<const Middleware> chain, const HandlerInfo& info,
                        const std::function<JobOutcome()>& handler) {
  if (chain.empty()) return handler();
  std::optional<JobOutcome> outcome;
  std::exception_ptr thrown;
  chain.front()(info, [&]() -> const JobOutcome& {
    if (outcome || thrown)
      throw std::logic_error("a middleware has called `next` twice. Leave retries to the app.");
    try {
      return outcome.emplace(call_through(chain.subspan(1), info, handler));
    } catch (...) {
      thrown = std::current_exception();
      throw;
    }
  });
  // A middleware that only reports an exception must not turn it into a success.
  if (thrown) std::rethrow_exception(thrown);
  if (!outcome) throw std::logic_error("a middleware has not called `next`. Call it, or throw.");
  return *std::move(outcome);
}

void wrap_local_steps(SagaDefinition& definition, const std::vector<Middleware>& chain) {
  // A definition that has not been validated yet may lack steps or functions.
  const auto count = std::min(definition.steps.size(), definition.graph.steps.size());
  for (std::size_t i = 0; i < count; ++i) {
    const auto& name = definition.graph.steps[i].name;
    auto& functions = definition.steps[i];
    functions.local = inside_chain(chain, name, std::move(functions.local));
    functions.local_undo = inside_chain(chain, name, std::move(functions.local_undo));
  }
}

}  // namespace postrider::app_parts
