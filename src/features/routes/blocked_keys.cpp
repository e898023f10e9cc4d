#include "features/routes/blocked_keys.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "features/common/fields.hpp"
#include "runtime/routes/health_report.hpp"
#include "values/subscriber.hpp"

namespace postrider::cli {
namespace {

using observe::Blockage;
using observe::BlockedWork;
using observe::BlockingJob;

constexpr std::int64_t max_failed_jobs_examined = 10'000;
constexpr std::size_t max_blocking_jobs_kept = 10;
constexpr std::size_t max_blockages_in_text = 10;

struct BlockedKeyRow {
  Blockage of;
  BlockingJob job;
  std::string status;
  Timestamp available_at;
  Timestamp first_due_at;
  std::int64_t examined = 0;
};

auto blocked_key_columns(BlockedKeyRow& row) {
  auto& job = row.job;
  return std::tie(row.of.route, row.of.queue, row.of.job, row.status, job.id, job.delivery_id,
                  job.serial_key, job.attempts, job.failure_code, job.failure_detail,
                  row.available_at, job.waiting, row.first_due_at, row.examined);
}

milliseconds waited_since(Timestamp time, Timestamp now) {
  return std::max(std::chrono::floor<milliseconds>(now - time), milliseconds(0));
}

std::vector<Blockage> blockages_of(std::vector<BlockedKeyRow> rows, Timestamp now) {
  std::ranges::sort(
      rows, {}, [](const BlockedKeyRow& row) { return std::tie(row.first_due_at, row.job.id); });
  std::map<std::tuple<std::string, std::string, std::string, bool>, std::size_t> places;
  std::vector<Blockage> blockages;
  for (auto& [of, job, status, available_at, first_due_at, examined] : rows) {
    of.is_halted = status == "failed";
    of.oldest_age = job.oldest_age = waited_since(first_due_at, now);
    if (status == "pending") job.next_attempt_at = available_at;
    const auto [place, is_new] =
        places.try_emplace({of.route, of.queue, of.job, of.is_halted}, blockages.size());
    auto& blockage = is_new ? blockages.emplace_back(of) : blockages[place->second];
    ++blockage.keys;
    blockage.waiting += job.waiting;
    if (blockage.first.size() < max_blocking_jobs_kept) blockage.first.push_back(std::move(job));
  }
  std::ranges::stable_sort(blockages, std::greater(), &Blockage::is_halted);
  return blockages;
}

bool is_of_subscriber(const Blockage& blockage) {
  return blockage.route == subscriber_route_name(blockage.job);
}

std::vector<std::string> repairs_of(const Blockage& blockage, const BlockingJob& job) {
  return {"postrider job retry " + job.id,
          (blockage.is_halted ? "postrider dead discard " : "postrider job cancel ") + job.id};
}

std::string key_in_words(const Blockage& blockage, const BlockingJob& job) {
  const auto prefix = own_key_prefix(blockage.route);
  return job.serial_key.substr(job.serial_key.starts_with(prefix) ? prefix.size() : 0);
}

std::string blocking_error(const BlockingJob& job, Tables* errors) {
  auto text = job.failure_detail;
  if (errors != nullptr) {
    const auto rows =
        errors->select<std::string, std::string>("keys_blocking_error", {{":id", job.delivery_id}});
    if (rows && !rows->empty()) {
      const auto& [type, message] = rows->front();
      if (!message.empty()) text = type.empty() ? message : fmt::format("{}: {}", type, message);
    }
  }
  return job.failure_code + (text.empty() ? "" : " (" + text + ")");
}

std::string next_attempt_text(const BlockingJob& job) {
  if (!job.next_attempt_at) return "It is running again.";
  const auto time = inspect::time_in_words(*job.next_attempt_at);
  if (*job.next_attempt_at > system_clock().wall())
    return fmt::format("Its next attempt is due at {}.", time);
  return fmt::format(
      "Its next attempt has been due since {}, and waits for a worker or for a pause to end.",
      time);
}

std::string blocking_job_text(const Blockage& blockage, const BlockingJob& job, Tables* errors) {
  const auto next = blockage.is_halted ? "It is a dead letter." : next_attempt_text(job);
  const auto repairs = repairs_of(blockage, job);
  return harmless(fmt::format("  Job {} holds up {} of the key {}.", job.id,
                              counted(job.waiting, "job"), key_in_words(blockage, job))) +
         fmt::format("\n  It failed with {}. {}\n", harmless(blocking_error(job, errors)), next) +
         fmt::format("    See its error:           postrider job errors {}\n", job.id) +
         fmt::format("    Fix the cause, and run:  {}\n    Or give it up:           {}\n",
                     repairs.front(), repairs.back());
}

std::string blockage_text(const Blockage& blockage, bool is_partial, const BlockedView& view,
                          const Console& console) {
  const auto subject = is_of_subscriber(blockage)
                           ? "Subscriber " + blockage.job
                           : fmt::format("Job {} in queue {}", blockage.job, blockage.queue);
  const auto headline = fmt::format(
      "{} has {}{}. {} for {}, the oldest for {}.", subject, is_partial ? "at least " : "",
      counted(blockage.keys, "blocked key"),
      blockage.waiting == 1 ? "1 due job waits" : fmt::format("{} due jobs wait", blockage.waiting),
      blockage.is_halted ? "a dead letter" : "a retry", age_text(blockage.oldest_age));
  auto text =
      console.styled(blockage.is_halted ? Style::red : Style::yellow, harmless(headline)) + "\n";
  const auto named = std::min(view.jobs, blockage.first.size());
  for (std::size_t i = 0; i < named; ++i)
    text += blocking_job_text(blockage, blockage.first[i], view.errors);
  if (std::cmp_less(named, blockage.keys)) {
    text += harmless(fmt::format(
                "  To retry all of them, run `postrider job retry --queue {} --job {}`.",
                blockage.queue, blockage.job)) +
            "\n";
  }
  return text;
}

nlohmann::ordered_json blockage_json(const Blockage& blockage, bool is_partial) {
  Fields fields;
  fields.add("route", blockage.route);
  fields.add("subscriber", blockage.job).null_if(!is_of_subscriber(blockage));
  fields.add("queue", blockage.queue).add("job", blockage.job);
  fields.add("cause", std::string(blockage.cause()));
  fields.add("keys", blockage.keys).add("complete", !is_partial).add("waiting", blockage.waiting);
  auto json = fields.add("oldest_age_ms", blockage.oldest_age).json();
  for (const auto& job : blockage.first) {
    Fields each;
    each.add("id", job.id).add("delivery_id", job.delivery_id);
    each.add("serial_key", job.serial_key).add("waiting", job.waiting);
    each.add("oldest_age_ms", job.oldest_age).add("attempts", job.attempts);
    each.add("failure_code", job.failure_code).add("failure_detail", job.failure_detail);
    each.add("next_attempt_at", job.next_attempt_at).add("commands", repairs_of(blockage, job));
    json["blocking_jobs"].push_back(each.json());
  }
  return json;
}

}  // namespace

Result<BlockedWork> read_blocked_work(Tables& tables, bool needs_due) {
  const auto now = POSTRIDER_TRY(tables.now());
  SqlParameters parameters{{":now", now}, {":rows", max_failed_jobs_examined}};
  auto rows = POSTRIDER_TRY(tables.select("keys_blocked", parameters, blocked_key_columns));
  BlockedWork work;
  if (rows.empty() && !needs_due) return work;
  work.is_partial = !rows.empty() && rows.front().examined >= max_failed_jobs_examined;
  work.blockages = blockages_of(std::move(rows), now);
  parameters.push_back({":keys", 2 * max_failed_jobs_examined});
  const auto due = POSTRIDER_TRY(
      tables.select<std::string, std::string, std::string, std::int64_t, std::optional<Timestamp>>(
          "keys_due_jobs", parameters));
  for (const auto& [route, queue, job, blocked, first_ready_at] : due) {
    work.due.push_back(
        {route, queue, job, blocked,
         first_ready_at ? std::optional(waited_since(*first_ready_at, now)) : std::nullopt});
  }
  return work;
}

std::string blocked_text(const BlockedWork& work, const BlockedView& view, const Console& console) {
  std::string text;
  std::size_t shown = 0;
  for (const auto& blockage : work.blockages) {
    if (!view.route.empty() && blockage.route != view.route) continue;
    if (++shown > max_blockages_in_text)
      return text + "More keys are blocked. `postrider status --format json` has all of them.\n";
    text += "\n" + blockage_text(blockage, work.is_partial, view, console);
  }
  return text;
}

nlohmann::ordered_json blocked_json(const BlockedWork& work, const std::string& route) {
  auto json = nlohmann::ordered_json::array();
  for (const auto& blockage : work.blockages) {
    if (route.empty() || blockage.route == route)
      json.push_back(blockage_json(blockage, work.is_partial));
  }
  return json;
}

}  // namespace postrider::cli
