#pragma once
/// \file
/// The barrier of postrider/saga/participant.hpp, for participants and for local steps.

#include <cstdint>
#include <functional>
#include <string>

#include <postrider/saga/participant.hpp>

namespace postrider::saga_sql {

struct BarrierCommand {
  std::string saga_id;
  std::string step;
  std::int64_t round = 0;
  CommandKind kind = CommandKind::action;
};

/// Calls `handler` if it has to run, and returns the reply without sending it.
Result<SagaReply> pass_barrier(store::Session& session, const BarrierCommand& command,
                               const std::function<Result<SagaReply>()>& handler);

}  // namespace postrider::saga_sql
