// postrider verify --requeue and --accept-loss.
#include <string>
#include <vector>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "features/verify/commands.hpp"
#include "runtime/integrity/losses.hpp"
#include "values/job_check.hpp"

namespace postrider::cli {
namespace {

Result<std::string> requeue_jobs(const VerifyOptions& chosen, const std::string& queue,
                                 const Session& session, const Operator& who) {
  const auto jobs = POSTRIDER_TRY(integrity::requeue_lost_jobs(session, queue, who));
  if (chosen.json) return printed({{"requeued", jobs}});
  return fmt::format(
      "Enqueued {} in the queue {}.{}\n", counted(jobs, "job"), queue,
      jobs > 0 ? " They run now, even those that had run, were cancelled or were due later." : "");
}

Result<std::string> accept_loss(const VerifyOptions& chosen, const Session& session,
                                const Operator& who) {
  const auto losses = POSTRIDER_TRY(integrity::accept_losses(session, who));
  auto accepted = nlohmann::ordered_json::array();
  std::string text = losses.empty() ? "No work is missing.\n" : "";
  for (const auto& loss : losses) {
    accepted.push_back({{"code", loss.code}, {"what", loss.what}});
    text += fmt::format("Accepted: {}\n", harmless(loss.what));
  }
  return chosen.json ? printed({{"accepted", accepted}}) : text;
}

}  // namespace

CommandResult run_loss_repair(const Call<VerifyOptions>& options, Console& console) {
  const auto& chosen = options.flags;
  std::vector<std::string> faults;
  if (chosen.requeue) check_queue_name(faults, *chosen.requeue);
  if (!faults.empty()) return Failure(ExitCode::usage, faults.front(), "--requeue");
  const auto session = POSTRIDER_TRY(open_session(options, console));
  const Operator who{operator_name(chosen.operator_name), chosen.reason};
  const auto done =
      POSTRIDER_TRY(chosen.requeue ? requeue_jobs(chosen, *chosen.requeue, session, who)
                                   : accept_loss(chosen, session, who));
  console.print(done);
  return ExitCode::ok;
}

}  // namespace postrider::cli
