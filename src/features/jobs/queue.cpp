#include <charconv>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "config/duration.hpp"
#include "features/jobs/commands.hpp"
#include "features/jobs/job_view.hpp"

namespace postrider::cli {
namespace {

/// "100/1m"; nothing for "off".
Result<std::optional<RateLimit>> rate_of(const std::string& given) {
  if (given == "off") return std::optional<RateLimit>();
  const auto slash = given.find('/');
  RateLimit rate;
  const auto* const end = given.data() + std::min(slash, given.size());
  const auto [rest, fault] = std::from_chars(given.data(), end, rate.limit);
  const auto period =
      slash == std::string::npos ? std::nullopt : config::parse_duration(given.substr(slash + 1));
  if (fault != std::errc() || rest != end || !period) {
    return Error{
        ErrorCode::invalid_argument, Disposition::reject,
        fmt::format(
            "'{}' is not a valid rate. Write 100/1m for at most 100 jobs per minute, or off.",
            harmless(given)),
        "cli", ""};
  }
  rate.period = *period;
  if (auto checked = check(rate); !checked) return checked.error();
  return std::optional(rate);
}

struct QueueChange {
  std::string command;
  std::string done;  // like `already`, a format string that takes the name
  std::string already;
};

/// `apply` makes the change of one queue.
template <class Apply>
ExitCode run_queue_change(const QueueChange& change, const Call<QueueOptions>& options,
                          Console& console, Apply apply) {
  const auto& queue = options.flags;
  if (auto checked = check_queue_name(queue.name); !checked) {
    return console.fail(change.command, checked.error());
  }
  Session session(options.database);
  if (const auto failed = session.open(Needs::store, console)) return *failed;
  const Operator who{operator_name(queue.operator_name), queue.reason};
  const Result<bool> changed = apply(*session.backend().job_operations(), who, session.deadline());
  if (!changed) return console.fail(change.command, changed.error());
  const auto& sentence = *changed ? change.done : change.already;
  console.print(fmt::format(fmt::runtime(sentence), queue.name) + "\n");
  return ExitCode::ok;
}

}  // namespace

ExitCode run_queue_list(const Call<QueueOptions>& options, Console& console) {
  Session session(options.database);
  if (const auto failed = session.open(Needs::store, console)) return *failed;
  const auto status = session.backend().job_operations()->status(std::nullopt, session.deadline());
  if (!status) return console.fail("queue list", status.error());
  if (options.flags.json) {
    console.print(printed(queues_json(*status)));
    return ExitCode::ok;
  }
  const auto text = queues_text(*status, console);
  console.print(text.empty() ? "No queue has jobs, is paused or has a rate limit.\n" : text);
  return ExitCode::ok;
}

ExitCode run_queue_pause(const Call<QueueOptions>& options, Console& console) {
  return run_queue_change(
      {"queue pause", "Paused queue \"{}\". Running jobs continue, and no new ones start.",
       "Queue \"{}\" is already paused."},
      options, console, [&](JobOperations& operations, const Operator& who, Deadline deadline) {
        return operations.queue_pause(options.flags.name, who, std::nullopt, deadline);
      });
}

ExitCode run_queue_resume(const Call<QueueOptions>& options, Console& console) {
  return run_queue_change(
      {"queue resume", "Resumed queue \"{}\".", "Queue \"{}\" is not paused."}, options, console,
      [&](JobOperations& operations, const Operator& who, Deadline deadline) {
        return operations.queue_resume(options.flags.name, who, std::nullopt, deadline);
      });
}

ExitCode run_queue_limit(const Call<QueueOptions>& options, Console& console) {
  const auto rate = rate_of(options.flags.rate);
  if (!rate) return console.fail("queue limit", rate.error());
  const auto done =
      *rate ? fmt::format("Limited queue \"{{}}\" to {} jobs per {}, across all workers.",
                          (*rate)->limit, config::duration_text((*rate)->period))
            : std::string("Removed the rate limit of queue \"{}\".");
  const std::string already =
      *rate ? "Queue \"{}\" already has this rate limit." : "Queue \"{}\" has no rate limit.";
  return run_queue_change({"queue limit", done, already}, options, console,
                          [&](JobOperations& operations, const Operator& who, Deadline deadline) {
                            return operations.queue_limit(options.flags.name, *rate, who,
                                                          std::nullopt, deadline);
                          });
}

}  // namespace postrider::cli
