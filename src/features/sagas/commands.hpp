#pragma once
/// \file
/// The flags and the functions of this feature's commands, which commands.cpp declares.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/bulk_change.hpp"
#include "cli/console.hpp"
#include "cli/feature.hpp"
#include "cli/options.hpp"
#include "features/common/paging.hpp"

namespace postrider::cli {

/// All commands that begin with `saga` or `flow`.
struct SagaOptions {
  std::string id;
  std::string step;
  std::string answer;  ///< "ok" or "refused"
  std::optional<std::string> value;
  std::string action;  ///< of `saga repair`: the name of the command for one saga
  std::string stuck_reason;
  bool yes = false;
  BatchOptions batches;
  std::string command_id;
  std::string code;
  std::string payload = "{}";
  std::string saga;
  std::string key;
  std::string state;
  std::string since;
  std::string until;
  bool stuck = false;
  std::int64_t limit = 100;
  std::string after;  ///< of `saga list`: a saga's id
  Paging paging;
  std::int64_t version = 0;  ///< 0: the highest
  std::string file;
  std::string older_than;
  bool participants = false;
  std::string format;  ///< empty: the command's default
  bool with_data = false;
  bool dry_run = false;
  std::string reason;
  std::string operator_name;
  std::string service;
  std::vector<std::string> manifests;
};

CommandResult run_flow(const Call<SagaOptions>& options, Console& console);
CommandResult run_saga(const Call<SagaOptions>& options, Console& console);
CommandResult run_saga_errors(const Call<SagaOptions>& options, Console& console);
CommandResult run_saga_repair(const Call<SagaOptions>& options, Console& console);
CommandResult run_saga_values(const Call<SagaOptions>& options, Console& console);

[[nodiscard]] Result<std::vector<observe::Backlog>> read_saga_backlogs(BacklogSource& source);
[[nodiscard]] Feature sagas_feature();

}  // namespace postrider::cli
