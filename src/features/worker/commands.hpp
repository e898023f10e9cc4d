#pragma once
/// \file
/// The flags and the functions of this feature's commands, which commands.cpp declares.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/console.hpp"
#include "cli/feature.hpp"
#include "cli/options.hpp"
#include "daemon/handler_options.hpp"
#include "features/common/paging.hpp"

namespace postrider::cli {

/// `worker` and `worker list`.
struct WorkerCommandOptions : HandlerOptions {
  std::vector<std::string> queues;             ///< "mail", "mail:3"
  std::vector<std::string> queue_concurrency;  ///< "reports=2"
  std::string from;                            ///< URL of a broker
  std::string from_queue;
  std::optional<std::int64_t> concurrency;
  std::string name;
  bool ended = false;
  std::int64_t limit = 1000;
  Paging paging;
  bool json = false;
};

/// What a handler in any language says of its attempt.
struct AttemptOptions {
  std::string delivery;  ///< empty: of the environment, as the next one
  std::string dispatch;
  std::string duration;
  int percent = 0;
  std::optional<std::string> note;
  std::string checkpoint;
  bool json = false;
};

CommandResult run_worker_list(const Call<WorkerCommandOptions>& options, Console& console);
CommandResult run_worker(const Call<WorkerCommandOptions>& options, Console& console);
CommandResult run_attempt_current(const Call<AttemptOptions>& options, Console& console);
CommandResult run_attempt_extend(const Call<AttemptOptions>& options, Console& console);
CommandResult run_attempt_progress(const Call<AttemptOptions>& options, Console& console);
CommandResult run_attempt_checkpoint(const Call<AttemptOptions>& options, Console& console);

[[nodiscard]] Feature worker_feature();

}  // namespace postrider::cli
