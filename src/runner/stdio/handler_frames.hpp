#pragma once
/// \file
/// Reads and writes the frames of docs/internals/handler-protocol.md. No error quotes a frame,
/// because it can hold a payload.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <postrider/job.hpp>
#include <postrider/job_store_values.hpp>
#include <postrider/result.hpp>

#include "runner/stdio/stdio_runner.hpp"

namespace postrider::runner::stdio {

inline constexpr std::int64_t protocol_version = 1;
inline constexpr std::string_view ping_frame = "{\"type\":\"ping\"}\n";
inline constexpr std::string_view exit_frame = "{\"type\":\"exit\"}\n";
using AttemptId = std::int64_t;

struct Hello {
  std::int64_t protocol = 0;
  std::optional<std::size_t> concurrency;
  bool answers_pings = false;
  std::int64_t pid = 0;   ///< of a parent that may be ended if its attempts do not stop
  std::string schedules;  ///< as JSON, or empty
  bool reports_starts = false;
  std::map<std::string, std::size_t> queue_concurrency = {};
  bool keeps_stores_apart = false;
  std::string handlers = {};  ///< see `StdioOptions::declare_handlers`
  bool subscribes = false;
  bool sets_on_failed = false;  ///< in one of its subscribers
};
struct HandlerException {
  std::string type;
  std::string traceback;
};
struct AttemptResult {
  AttemptId id = 0;
  Result<JobOutcome> outcome;
  std::optional<HandlerException> exception;
};
struct Update {
  AttemptId id = 0;
  Result<AttemptUpdate> change;  ///< without the ids of the job and the dispatch
};
/// The frames `started` and `waiting`.
struct Starts {
  std::vector<AttemptId> ids;
  bool started = true;
};
struct Stop {
  bool is_idle = false;
};
struct Pong {};
struct Malformed {
  std::string reason;
};
using HandlerFrame = std::variant<Malformed, Hello, AttemptResult, Update, Starts, Stop, Pong>;

[[nodiscard]] HandlerFrame parse_frame(std::string_view text);

/// Errors: `invalid_argument` if JSON cannot hold the task. `out` is then unchanged.
Result<void> append_run(std::string& out, AttemptId id, const Task& task, bool keep_errors = true,
                        AttemptId place = 0);
[[nodiscard]] std::string ready_frame(std::size_t concurrency, const StdioOptions& options,
                                      const Hello& hello);
[[nodiscard]] std::string cancel_frame(AttemptId id);
[[nodiscard]] std::string recall_frame(AttemptId id);
[[nodiscard]] std::string state_frame(AttemptId id, const Result<AttemptState>& state);
[[nodiscard]] std::string error_frame(std::string_view code, std::string_view message);

}  // namespace postrider::runner::stdio
