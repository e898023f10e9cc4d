#include "runner/exec/exec_verdict.hpp"

#include <csignal>

#include <fmt/format.h>

#include "runner/exec/result_line.hpp"

namespace postrider::runner {
namespace {

// A shell, and many a runtime, turn the signal that ended their work into such a code.
bool tells_of_stop(int exit_code) {
  return exit_code == 128 + SIGTERM || exit_code == 128 + SIGINT;
}

// Shells, env(1) and the dynamic loader use these codes when they cannot run the real program.
constexpr int exit_not_executable = 126;
constexpr int exit_not_found = 127;

bool is_stop_signal(int signal) {
  return signal == SIGTERM || signal == SIGINT || signal == SIGHUP || signal == SIGQUIT;
}

bool ended_by_us(const ProcessEnd& end) {
  if (end.status.signal != 0) {
    return end.killed || (end.stop_requested && end.status.signal == SIGTERM);
  }
  if (end.status.exit_code < 0) return end.killed;
  return end.stop_requested && tells_of_stop(end.status.exit_code);
}

AttemptEnd judge_exit_code(const ProcessEnd& end, bool retry_all) {
  const int code = end.status.exit_code;
  // A script may trap the signal and exit with 0 in the middle of its work.
  if (code == exit_done) return end.stop_requested ? JobOutcome::cancelled() : JobOutcome::done();
  const auto word = fmt::format("exit_{}", code);
  const auto detail =
      fmt::format("The command ended with {} and wrote {} bytes of output", code, end.output_bytes);
  return code == exit_retry || retry_all ? JobOutcome::retry(word, detail)
                                         : JobOutcome::fail(word, detail);
}

AttemptEnd judge_result_line(const ProcessEnd& end, bool retry_all) {
  if (end.result_cut)
    return JobOutcome::fail(bad_result_code, "It is too long; the maximum is 16 KiB.");
  auto outcome = parse_result_line(end.result);
  if (!outcome) return JobOutcome::fail(bad_result_code, outcome.error().message);
  const bool contradicted =
      outcome->kind == JobOutcome::Kind::done && end.status.exit_code != exit_done;
  if (contradicted) return judge_exit_code(end, retry_all);
  return std::move(outcome).value();
}

}  // namespace

AttemptEnd judge_exec(const ProcessEnd& end, bool retry_all) {
  if (!end.start_error.empty()) return JobOutcome::retry(cannot_start_code, end.start_error);
  if (ended_by_us(end)) return Interrupted{};
  if (end.status.signal != 0) {
    return WorkerDeath{end.status.signal, std::nullopt, end.out_of_memory};
  }
  if (end.status.exit_code < 0) return WorkerDeath{};
  return end.result.empty() ? judge_exit_code(end, retry_all) : judge_result_line(end, retry_all);
}

EndCause cause_of_exec(const ProcessEnd& end) {
  if (!end.start_error.empty()) return EndCause::handler_unavailable;
  if (ended_by_us(end)) return EndCause::job;
  if (is_stop_signal(end.status.signal)) return EndCause::stop_signal;
  if (!end.result.empty()) return EndCause::job;
  const int code = end.status.exit_code;
  if (is_stop_signal(code - 128)) return EndCause::stop_signal;
  const bool not_run = code == exit_not_executable || code == exit_not_found;
  return not_run ? EndCause::handler_suspect : EndCause::job;
}

}  // namespace postrider::runner
