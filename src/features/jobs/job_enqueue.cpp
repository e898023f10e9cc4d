// `job enqueue`, and the options of a job as the command line gives them.

#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/given.hpp"
#include "cli/given_event.hpp"
#include "cli/input_lines.hpp"
#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "features/jobs/commands.hpp"
#include "tables/job_writing.hpp"
#include "tables/tables.hpp"
#include "values/json_check.hpp"

namespace postrider::cli {
namespace {

constexpr std::size_t max_batch_jobs = 100'000;
constexpr std::size_t max_batch_mib = 64;
/// What a batch may take for each job, in addition to the store's timeout.
constexpr milliseconds batch_time_per_job{20};
constexpr milliseconds default_max_backoff = std::chrono::hours(1);
constexpr int default_backoff_jitter = 50;

Result<std::vector<milliseconds>> delays_of(const std::string& given, std::string_view option) {
  std::vector<milliseconds> delays;
  if (given == "none") return delays;
  for (std::size_t begin = 0; begin <= given.size();) {
    const auto end = std::min(given.find(',', begin), given.size());
    const auto delay = POSTRIDER_TRY(duration_of(given.substr(begin, end - begin), option));
    delays.push_back(delay);
    begin = end + 1;
  }
  return delays;
}

Result<std::vector<milliseconds>> retry_delays_of(const JobOptions& options) {
  if (options.retry_delays) return delays_of(*options.retry_delays, "an entry of --retry-delays");
  auto delays = default_retry_delays();
  const auto retries =
      options.max_attempts ? static_cast<std::size_t>(*options.max_attempts - 1) : delays.size();
  if (!options.backoff) {
    delays.resize(retries, delays.back());
    return delays;
  }
  const auto bounds = POSTRIDER_TRY(delays_of(*options.backoff, "--backoff"));
  if (bounds.empty() || bounds.size() > 2 || bounds.front() > bounds.back()) {
    return bad_input(
        "--backoff takes the first delay and optionally the longest one, "
        "such as 1s or 1s,10m.");
  }
  const auto longest =
      bounds.size() == 2 ? bounds.back() : std::max(bounds.front(), default_max_backoff);
  delays.clear();
  for (auto delay = bounds.front(); delays.size() < retries;
       delay += std::min(delay, longest - delay))
    delays.push_back(delay);
  return delays;
}

/// What is not given stays as it is.
Result<void> read_duration(const std::optional<std::string>& given, std::string_view option,
                           milliseconds& value) {
  if (!given) return {};
  value = POSTRIDER_TRY(duration_of(*given, option));
  return {};
}

Result<void> read_policy(const JobOptions& options, EnqueueRequest& request) {
  auto& policy = request.policy;
  policy.job = options.name;
  policy.queue = options.target_queue;
  policy.priority = options.priority.value_or(policy.priority);
  policy.serial_key = options.serial_key;
  policy.serial_limit = options.serial_limit.value_or(policy.serial_limit);
  policy.unique_key = options.unique_key;
  policy.fairness_key = options.fairness_key;
  POSTRIDER_TRY(read_duration(options.expires_after, "--expires-after", policy.expires_after));
  if (options.expires_after && policy.expires_after <= milliseconds::zero())
    return bad_input("--expires-after must be at least 1ms. Leave it out for no expiry.");
  policy.max_deaths = options.max_deaths.value_or(policy.max_deaths);
  policy.hooks = options.hooks;
  if (const auto word = parse_on_worker_death(options.on_worker_death)) {
    policy.on_worker_death = *word;
    if (*word == OnWorkerDeath::fail) policy.max_deaths = options.max_deaths.value_or(0);
  }
  request.replace = options.replace;
  request.on_failed = parse_on_failed(options.on_failed);
  request.timeout = JobPolicy::default_timeout;
  POSTRIDER_TRY(read_duration(options.timeout, "--timeout", request.timeout));
  policy.timeout_limit = std::max(policy.timeout_limit, request.timeout);
  return read_duration(options.timeout_limit, "--timeout-limit", policy.timeout_limit);
}

std::string answer_json(const EnqueueAnswer& answer, bool replaces) {
  nlohmann::ordered_json json{{"id", answer.delivery_id.value().to_string()},
                              {"event_id", answer.event_id.value().to_string()},
                              {"inserted", answer.inserted}};
  if (replaces) json["replaced"] = answer.replaced;
  return printed(json);
}

/// Reads the whole batch first, so that its transaction never waits for the input.
Result<std::vector<std::string>> payload_lines(const std::string& given) {
  const auto input = input_of(given);
  InputLines lines(*input, EventLimits{}.payload_bytes);
  const auto at_line = [&](Error error) {
    error.message = fmt::format("line {} of --payloads: {}", lines.number(), error.message);
    return error;
  };
  std::vector<std::string> payloads;
  std::size_t bytes = 0;
  for (auto line = lines.next(); !line || line->has_value(); line = lines.next()) {
    if (!line) return at_line(line.error());
    const auto& payload = payloads.emplace_back(line->value_or(""));
    if (const auto json = check_json("it", payload); !json) return at_line(json.error());
    bytes += payload.size();
    if (payloads.size() > max_batch_jobs || bytes > max_batch_mib << 20U) {
      return at_line(
          bad_input(fmt::format("one transaction takes at most {} jobs and {} MiB. Split the file.",
                                max_batch_jobs, max_batch_mib)));
    }
  }
  return payloads;
}

CommandResult enqueue_batch(const JobOptions& options, EnqueueRequest request,
                            const Session& session, Console& console) {
  const auto payloads = POSTRIDER_TRY(payload_lines(*options.payloads));
  const auto random = system_random();
  IdGenerator generator(system_clock(), *random);
  using Ids = std::vector<std::string>;
  const auto write_all = [&](Tables& tables) -> Result<Ids> {
    const auto now = POSTRIDER_TRY(tables.now());
    Ids ids;
    constexpr std::size_t jobs_per_part = 1000;
    std::vector<NewEvent> part;
    for (const auto& payload : payloads) {
      auto& event = part.emplace_back(request.event);
      event.payload = payload;
      ids.push_back(event.id.emplace(generator.next()).value().to_string());
      if (part.size() < jobs_per_part && ids.size() < payloads.size()) continue;
      POSTRIDER_TRY(tables::write_jobs(tables, request, part, {.now = now}));
      part.clear();
    }
    if (ids.empty()) return ids;
    POSTRIDER_TRY(tables.audit(
        {operator_name(options.operator_name), options.reason}, "job_enqueue", ids.front(),
        fmt::format("{} {}, {} jobs", options.target_queue, options.name, ids.size())));
    return ids;
  };
  const auto timeout =
      session.settings().relay.store_timeout + batch_time_per_job * std::ssize(payloads);
  const auto ids =
      POSTRIDER_TRY(transact(*session.backend().database(), Deadline::after(timeout), write_all));
  std::string lines;
  for (const auto& id : ids)
    lines += id + "\n";
  console.print(options.json ? printed({{"ids", ids}}) : lines);
  return ExitCode::ok;
}

}  // namespace

Result<EnqueueRequest> enqueue_request_of(const JobOptions& options) {
  EnqueueRequest request;
  auto given = options.event;
  if (given.type.empty()) given.type = options.name;
  request.due = POSTRIDER_TRY(due_of(given.available_at, given.delay));
  given.available_at.reset();
  given.delay.reset();
  POSTRIDER_TRY(read_policy(options, request));
  request.retry_delays = POSTRIDER_TRY(retry_delays_of(options));
  // Names and bounds first: what is said of a job without a name is that it has none.
  request.event.type = "any";
  POSTRIDER_TRY(check(request));
  request.event = POSTRIDER_TRY(event_of(given));
  if (const auto jitter = options.jitter.value_or(options.backoff ? default_backoff_jitter : 0))
    request.event.headers[std::string(retry_jitter_header)] = std::to_string(jitter);
  return request;
}

CommandResult run_job_enqueue(const Call<JobOptions>& options, Console& console) {
  const auto& job = options.flags;

  const auto request = POSTRIDER_TRY(enqueue_request_of(job));
  const auto session = POSTRIDER_TRY(open_session(options, console));
  if (job.payloads) return enqueue_batch(job, request, session, console);
  const Operator who{operator_name(job.operator_name), job.reason};
  const auto answer = POSTRIDER_TRY(
      session.backend().job_operations()->enqueue(request, who, std::nullopt, session.deadline()));
  console.print(job.json ? answer_json(answer, job.replace)
                         : answer.delivery_id.value().to_string() + "\n");
  if (!answer.inserted && !job.json) {
    console.note(
        "A job with this unique key is already waiting or running, so nothing was written. "
        "To run after that job or instead of it, use --replace.\n");
  }
  return ExitCode::ok;
}

}  // namespace postrider::cli
