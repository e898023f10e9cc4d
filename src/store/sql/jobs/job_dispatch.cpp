#include "store/sql/jobs/job_dispatch.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "base/try.hpp"
#include "store/sql/jobs/job_rows.hpp"
#include "store/sql/jobs/lane_queries.hpp"
#include "store/sql/jobs/queue_peek.hpp"
#include "store/sql/jobs/serial_slots.hpp"

namespace postrider::store::jobs {
namespace {

/// A round that follows a disappointing one locks this many times as much for each missing job.
constexpr std::size_t lock_growth = 4;
/// `fetch_dispatch` searches its list of ids once for each job.
constexpr std::size_t max_jobs_per_dispatch = 100;

struct LockedJob {
  std::size_t selection = 0;
  WaitingJob waiting;
  std::size_t bytes = 0;
  bool has_limits = false;  ///< Its queue is paused or has a rate.
  std::optional<std::int64_t> slot = {};

  friend bool operator<(const LockedJob& left, const LockedJob& right) {
    return left.selection != right.selection ? left.selection < right.selection
                                             : left.waiting.place < right.waiting.place;
  }
};

class JobDispatch {
 public:
  JobDispatch(FetchSession& session, const FetchRequest& request, const FetchPlan& plan)
      : session_(session), request_(request), plan_(plan) {
    for (const auto& source : plan.sources)
      shares_[source.name] = source.at_most;
    for (const auto& selection : plan.selections)
      untried_.push_back({selection.job.place, std::max<std::size_t>(selection.range, 1)});
  }

  Result<Dispatched> run(IdGenerator& ids) {
    POSTRIDER_TRY(lock_limits(plan_.rated_queues));
    for (std::size_t factor = 1; !result_.is_cut_by_bytes;) {
      const auto round = next_round(factor);
      if (round.chosen.empty() && round.ranges.empty()) break;
      POSTRIDER_TRY(lock(round));
      POSTRIDER_TRY(read_keys_and_limits());
      for (auto& job : std::exchange(locked_, {})) {
        if (admit(job)) admitted_.push_back(std::move(job));
      }
      factor = std::min(factor * lock_growth, max_fetched_jobs);
    }
    if (admitted_.empty()) return std::move(result_);
    std::sort(admitted_.begin(), admitted_.end());
    POSTRIDER_TRY(store_tokens());
    POSTRIDER_TRY(begin_attempts(ids));
    POSTRIDER_TRY(read_tasks());
    return std::move(result_);
  }

 private:
  /// What is left of a selection.
  struct Untried {
    JobPlace from;
    std::size_t jobs = 0;
    std::size_t repeated = 0;  ///< 1 once the job at `from` has been tried
  };
  struct Round {
    std::map<std::string, std::size_t> chosen;                ///< selections by the id of their job
    std::vector<std::pair<std::size_t, std::size_t>> ranges;  ///< a selection, and how many to lock
  };

  /// The next selections, for `factor` times as many jobs as there is room for.
  Round next_round(std::size_t factor) {
    Round round;
    auto room = (request_.limit - admitted_.size()) * factor;
    std::map<std::string, std::size_t> asked;
    for (std::size_t i = 0; i < untried_.size(); ++i) {
      const auto& selection = plan_.selections[i];
      auto& of_source = asked[selection.lane.name];
      // The server skips the locked jobs of a range, so more would only be kept from other workers.
      const auto weight = selection.range > 0 && !selection.is_exhaustive ? factor : 1;
      const auto left = std::min(room, shares_[selection.lane.name] * factor - of_source);
      const auto jobs = std::min(untried_[i].jobs, (left + weight - 1) / weight);
      if (jobs == 0) continue;
      room -= std::min(left, jobs * weight);
      of_source += std::min(left, jobs * weight);
      if (selection.range > 0) {
        round.ranges.emplace_back(i, jobs);
      } else {
        round.chosen.emplace(selection.job.place.id.to_string(), i);
        untried_[i].jobs = 0;
      }
    }
    return round;
  }

  Result<void> lock(const Round& round) {
    POSTRIDER_TRY(lock_chosen(round.chosen));
    const auto bind = [&](AnyQuery& rows, std::size_t i) {
      const auto [selection, jobs] = round.ranges[i];
      const auto& left = untried_[selection];
      session_.bind_lane(rows, plan_.selections[selection].lane, left.from, plan_.now);
      rows.bind(":jobs", as_limit(left.jobs + left.repeated));
      rows.bind(":limit", as_limit(jobs + left.repeated));
    };
    const auto read = [&](Query& rows, std::size_t i) {
      const auto [selection, jobs] = round.ranges[i];
      auto& left = untried_[selection];
      std::size_t found = 0;
      for (; rows.next(); ++found)
        left.from = std::max(left.from, keep_locked(rows, selection));
      left.jobs = found < jobs + left.repeated ? 0 : left.jobs - jobs;
      left.repeated = 1;
      return rows.result();
    };
    POSTRIDER_TRY(session_.run_each("fetch_lock_range", round.ranges.size(), bind, read));
    std::sort(locked_.begin(), locked_.end());
    return {};
  }

  Result<void> lock_chosen(const std::map<std::string, std::size_t>& selections) {
    if (selections.empty()) return {};
    std::vector<std::string> ids;
    for (const auto& [id, selection] : selections)
      ids.push_back(id);
    auto rows = session_.named("fetch_lock_chosen");
    rows.bind_list(":ids", ids);
    while (rows.next())
      keep_locked(rows, selections.at(rows.text(1)));
    return rows.result();
  }

  JobPlace keep_locked(const Query& row, std::size_t selection) {
    auto job = read_waiting_job(row);
    const auto place = job.place;
    if (is_due_in_lane(row, plan_.selections[selection].lane, plan_.now) &&
        seen_.insert(place.id).second) {
      locked_.push_back({selection, std::move(job),
                         static_cast<std::size_t>(row.integer(waiting_job_columns)),
                         row.integer(waiting_job_columns + 1) != 0});
    }
    return place;
  }

  Result<void> read_keys_and_limits() {
    std::set<std::string> queues;
    for (const auto& job : locked_) {
      slots_.ask_for(job.waiting);
      if (job.has_limits) queues.insert(job.waiting.queue);
    }
    POSTRIDER_TRY(slots_.read(session_, plan_.now));
    return lock_limits(queues);
  }

  Result<void> lock_limits(const std::set<std::string>& wanted) {
    std::vector<std::string> queues;
    for (const auto& queue : wanted) {
      if (limits_.try_emplace(queue).second) queues.push_back(queue);
    }
    return session_.run_each(
        "fetch_lock_limits", queues.size(),
        [&](AnyQuery& row, std::size_t i) { row.bind(":queue", queues[i]); },
        [&](Query& row, std::size_t i) {
          if (row.next()) limits_[queues[i]] = read_queue_limits(row, 0, plan_.now);
          return row.result();
        });
  }

  bool admit(LockedJob& job) {
    const auto& selection = plan_.selections[job.selection];
    auto& share = shares_[selection.lane.name];
    if (share == 0 || admitted_.size() == request_.limit) return false;
    result_.is_cut_by_bytes = request_.max_bytes > 0 && bytes_ >= request_.max_bytes;
    if (result_.is_cut_by_bytes) return false;
    QueueLimits none;
    auto& limits = job.has_limits ? limits_[job.waiting.queue] : none;
    if (limits.is_paused || (limits.bucket && limits.bucket->available() == 0)) {
      if (job.waiting.queue == selection.job.queue) untried_[job.selection].jobs = 0;
      return false;
    }
    if (job.waiting.serial_key) {
      job.slot = slots_.take(job.waiting);
      if (!job.slot && !selection.is_exhaustive) untried_[job.selection].jobs = 0;
      if (!job.slot) return false;
    }
    if (limits.bucket) limits.bucket->take();
    --share;
    bytes_ += job.bytes;
    return true;
  }

  // A fetch that read the clock later may have locked the row first. Its time must stay, or else
  // the difference would be refilled twice.
  Result<void> store_tokens() {
    for (const auto& [queue, limits] : limits_) {
      if (!limits.bucket) continue;
      auto row = session_.named("fetch_store_tokens");
      row.bind(":queue", queue).bind(":now", std::max(plan_.now, limits.refilled_at));
      POSTRIDER_TRY(row.bind_real(":tokens", limits.bucket->tokens()).run_queued());
    }
    return {};
  }

  Result<void> begin_attempts(IdGenerator& ids) {
    using Values = std::tuple<std::size_t, milliseconds, std::optional<std::int64_t>>;
    std::map<Values, std::vector<std::string>> alike;
    for (std::size_t i = 0; i < admitted_.size(); ++i) {
      const auto& job = admitted_[i];
      alike[{i / max_jobs_per_dispatch, job.waiting.timeout, job.slot}].push_back(
          job.waiting.place.id.to_string());
    }
    for (const auto& [values, jobs] : alike) {
      const auto& [part, timeout, slot] = values;
      std::string pairs;
      for (const auto& id : jobs)
        pairs.append(id).append(ids.next().to_string());
      auto rows = session_.named("fetch_dispatch");
      rows.bind_list(":ids", jobs).bind_bytes(":pairs", pairs).bind_if(":serial_slot", slot);
      rows.bind(":now", plan_.now).bind(":delivery_timeout_at", plan_.now + timeout);
      if (request_.worker) rows.bind_id(":worker", request_.worker->value());
      POSTRIDER_TRY(rows.run_queued());
    }
    return {};
  }

  Result<void> read_tasks() {
    std::vector<Uuid> ids;
    for (const auto& job : admitted_)
      ids.push_back(job.waiting.place.id);
    auto rows = session_.named("fetch_tasks");
    rows.bind_ids(":ids", ids).queue(Then::commit);
    std::map<std::string, Task> tasks;
    while (rows.next())
      tasks.emplace(rows.text(0), read_fetched_task(rows, plan_.now));
    for (const auto& job : admitted_) {
      const auto task = tasks.find(job.waiting.place.id.to_string());
      if (task == tasks.end()) continue;
      result_.tasks.push_back(std::move(task->second));
      result_.selections.push_back(job.selection);
    }
    return rows.result();
  }

  FetchSession& session_;
  const FetchRequest& request_;
  const FetchPlan& plan_;
  std::vector<Untried> untried_;               ///< for each selection
  std::map<std::string, std::size_t> shares_;  ///< what each source may still give
  std::set<Uuid> seen_;
  std::vector<LockedJob> locked_;  ///< in this round
  SerialSlots slots_;
  std::map<std::string, QueueLimits> limits_;
  std::vector<LockedJob> admitted_;
  std::size_t bytes_ = 0;
  Dispatched result_;
};

}  // namespace

Result<Dispatched> dispatch_jobs(FetchSession& session, const FetchRequest& request,
                                 const FetchPlan& plan, IdGenerator& ids) {
  return JobDispatch(session, request, plan).run(ids);
}

}  // namespace postrider::store::jobs
