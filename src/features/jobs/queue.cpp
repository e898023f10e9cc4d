#include <algorithm>
#include <charconv>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/given.hpp"
#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "config/duration.hpp"
#include "config/suggestion.hpp"
#include "features/common/route_lookup.hpp"
#include "features/jobs/commands.hpp"
#include "features/jobs/job_view.hpp"
#include "runtime/routes/stored_routes.hpp"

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
    return bad_input(fmt::format(
        "'{}' is not a valid rate. Write 100/1m for at most 100 jobs per minute, or off.",
        harmless(given)));
  }
  rate.period = *period;
  POSTRIDER_TRY(check(rate));
  return std::optional(rate);
}

/// Fails if nothing has the queue. Counting the jobs comes last, as it can take long.
Result<void> check_queue_exists(const std::string& name, const Session& session) {
  std::vector<std::string> known{"default"};
  auto tables = tables_of(session);
  const auto stored = POSTRIDER_TRY(runtime::read_stored_routes(tables));
  for (const auto& each : known_routes(session.settings(), stored)) {
    if (each.route.job) known.push_back(each.route.job->queue);
  }
  const auto operations = session.backend().job_operations();
  const auto workers = POSTRIDER_TRY(operations->workers(true, std::nullopt, session.deadline()));
  for (const auto& worker : workers)
    known.append_range(worker.info.queues);
  if (std::ranges::contains(known, name)) return {};
  const auto status = POSTRIDER_TRY(operations->status(std::nullopt, session.deadline()));
  known.append_range(queue_names(status));
  if (std::ranges::contains(known, name)) return {};
  const auto near = config::nearest(name, known);
  return bad_input(fmt::format("no job, worker or route has the queue '{}'. {}", harmless(name),
                               near ? fmt::format("Did you mean {}?", harmless(*near))
                                    : "`postrider queue list` shows the queues."));
}

struct QueueChange {
  std::string done;  // like `already`, a format string that takes the name
  std::string already;
};

/// `apply` makes the change of one queue.
template <class Apply>
CommandResult run_queue_change(const QueueChange& change, const Call<QueueOptions>& options,
                               Console& console, Apply apply) {
  const auto& queue = options.flags;
  POSTRIDER_TRY(check_queue_name(queue.name));
  const auto session = POSTRIDER_TRY(open_session(options, console));
  if (auto exists = queue.in_advance ? Result<void>() : check_queue_exists(queue.name, session);
      !exists) {
    if (options.command != "queue resume")
      exists.error().message += " To skip this check, add --in-advance.";
    return exists.error();
  }
  const Operator who{operator_name(queue.operator_name), queue.reason};
  const auto changed =
      POSTRIDER_TRY(apply(*session.backend().job_operations(), who, session.deadline()));
  const auto& sentence = changed ? change.done : change.already;
  console.print(text_or_json(queue.json, fmt::format(fmt::runtime(sentence), queue.name) + "\n",
                             {{"queue", queue.name}, {"changed", changed}}));
  return ExitCode::ok;
}

}  // namespace

CommandResult run_queue_list(const Call<QueueOptions>& options, Console& console) {
  const auto session = POSTRIDER_TRY(open_session(options, console));
  auto status =
      POSTRIDER_TRY(session.backend().job_operations()->status(std::nullopt, session.deadline()));
  const auto& chosen = options.flags;
  auto names = queue_names(status);
  const auto next =
      chosen.paging.cut(names, chosen.paging.size(chosen.limit, chosen.json, options));
  const auto is_elsewhere = [&](const auto& row) {
    return !std::ranges::binary_search(names, row.queue);
  };
  std::erase_if(status.jobs, is_elsewhere);
  std::erase_if(status.queues, is_elsewhere);
  if (chosen.json) {
    console.print(page_json("queues", queues_json(status), next, chosen.paging.page));
  } else {
    const auto text = queues_text(status, console);
    console.print(text.empty() ? "No queue has jobs, is paused or has a rate limit.\n" : text);
  }
  note_next_page(next, console);
  return ExitCode::ok;
}

CommandResult run_queue_pause(const Call<QueueOptions>& options, Console& console) {
  return run_queue_change(
      {"Paused queue \"{}\". Running jobs continue, and no new ones start.",
       "Queue \"{}\" is already paused."},
      options, console, [&](JobOperations& operations, const Operator& who, Deadline deadline) {
        return operations.queue_pause(options.flags.name, who, std::nullopt, deadline);
      });
}

CommandResult run_queue_resume(const Call<QueueOptions>& options, Console& console) {
  return run_queue_change(
      {"Resumed queue \"{}\".", "Queue \"{}\" is not paused."}, options, console,
      [&](JobOperations& operations, const Operator& who, Deadline deadline) {
        return operations.queue_resume(options.flags.name, who, std::nullopt, deadline);
      });
}

CommandResult run_queue_limit(const Call<QueueOptions>& options, Console& console) {
  const auto rate = POSTRIDER_TRY(rate_of(options.flags.rate));
  const auto done =
      rate ? fmt::format("Limited queue \"{{}}\" to {} jobs per {}, across all workers.",
                         rate->limit, config::duration_text(rate->period))
           : std::string("Removed the rate limit of queue \"{}\".");
  const std::string already =
      rate ? "Queue \"{}\" already has this rate limit." : "Queue \"{}\" has no rate limit.";
  return run_queue_change({done, already}, options, console,
                          [&](JobOperations& operations, const Operator& who, Deadline deadline) {
                            return operations.queue_limit(options.flags.name, rate, who,
                                                          std::nullopt, deadline);
                          });
}

}  // namespace postrider::cli
