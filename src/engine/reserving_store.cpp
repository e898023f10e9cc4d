#include "engine/reserving_store.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <map>
#include <set>
#include <unordered_set>

#include "base/try.hpp"
#include "base/urgent_scope.hpp"
#include "engine/reserving_fetch.hpp"
#include "values/forwarding_job_store.hpp"
#include "values/owed_deliveries.hpp"

namespace postrider::engine {
namespace {

using ReservedEntries = std::vector<ReservedJobs::Entry>;

/// The finished row of such a result differs from others only in what `FirstJobRow` has.
bool is_plain_success(const JobUpdate& update) {
  return update.status == DeliveryStatus::completed && update.events.empty() &&
         update.result_json.empty() && update.failure_code.empty();
}

std::vector<Reservation> reservations_of(const ReservedEntries& entries) {
  std::set<const Reservation*> different;
  std::vector<Reservation> keys;
  for (const auto& entry : entries) {
    if (different.insert(entry.reservation.get()).second) keys.push_back(*entry.reservation);
  }
  sort_by_keys(keys);
  return keys;
}

/// Returns the jobs that it has finished. The reservation is the fence: a job that has left it has
/// a row, whose result may be another by now.
Result<ReservedEntries> finish_jobs(BacklogTransaction& transaction, const ReservedEntries& jobs) {
  BacklogChanges changes;
  changes.shrunk = POSTRIDER_TRY(transaction.lock_reservations(reservations_of(jobs)));
  ReservedEntries finished;
  for (const auto& job : jobs) {
    const auto held = std::ranges::find_if(changes.shrunk, [&](const Reservation& each) {
      return each.holds(job.row.seq) && each.worker == job.row.worker &&
             each.route == job.row.route;
    });
    if (held == changes.shrunk.end()) continue;
    held->open_bits &= ~owed_bit_of(job.row.seq);
    changes.rows.emplace_back(job.row).status = DeliveryStatus::completed;
    finished.push_back(job);
  }
  if (!finished.empty()) POSTRIDER_TRY(transaction.write(changes));
  return finished;
}

bool is_conflict(const Result<void>& result) {
  return !result && result.error().code == ErrorCode::already_exists;
}

class ReservingJobStore final : public ForwardingJobStore {
 public:
  ReservingJobStore(std::unique_ptr<JobStore> rows,
                    std::function<std::unique_ptr<BacklogStore>(JobStore&)> open,
                    ReservedJobs& reserved, const Clock& clock)
      : ForwardingJobStore(std::move(rows)),
        open_(std::move(open)),
        reserved_(reserved),
        clock_(clock) {}

  Result<TaskBatch> take(const TakeRequest& request, Deadline deadline) override {
    const auto routes = reserved_.routes();
    if (routes.empty()) return inner().take(request, deadline);
    if (!fetch_) fetch_.emplace(inner(), backlogs(), reserved_, clock_);
    return fetch_->take(routes, request, deadline);
  }

  Result<std::vector<RecordAnswer>> record(const RecordRequest& request,
                                           Deadline deadline) override {
    const UrgentScope urgent;
    std::unordered_map<DispatchId, RecordAnswer> known;
    POSTRIDER_TRY(record_reserved(request, known, deadline));
    if (known.empty()) return inner().record(request, deadline);
    RecordRequest rest{{}, request.now, request.skip_locked};
    const auto is_open = [&](const JobUpdate& each) { return !known.contains(each.dispatch_id); };
    std::ranges::copy_if(request.updates, std::back_inserter(rest.updates), is_open);
    std::vector<RecordAnswer> of_rows;
    if (!rest.updates.empty()) of_rows = POSTRIDER_TRY(inner().record(rest, deadline));
    std::vector<RecordAnswer> answers;
    answers.reserve(request.updates.size());
    for (auto next = of_rows.begin(); const auto& update : request.updates)
      answers.push_back(is_open(update) ? *next++ : known.at(update.dispatch_id));
    return answers;
  }

  Result<AttemptState> touch(const AttemptUpdate& update, Deadline deadline) override {
    const UrgentScope urgent;
    POSTRIDER_TRY(give_own_rows(reserved_.find({update.dispatch_id}), deadline));
    return inner().touch(update, deadline);
  }

  // The heartbeat comes first, so that no lock of a reservation can make the worker look dead.
  Result<HeartbeatAnswer> heartbeat(const HeartbeatRequest& request, Deadline deadline) override {
    std::unordered_set<DispatchId> rowless;
    for (const auto& entry : reserved_.find(request.running))
      rowless.insert(entry.row.dispatch_id);
    auto answer = inner().heartbeat(request, deadline);
    if (!answer) return answer;
    std::erase_if(answer->lost, [&](const DispatchId& each) { return rowless.contains(each); });
    const UrgentScope urgent;
    const auto old = reserved_.reserved_before(clock_.steady() - core::max_reservation_age);
    static_cast<void>(give_own_rows(old, deadline));  // The next heartbeat tries again.
    return answer;
  }

 private:
  BacklogStore& backlogs() {
    if (!backlogs_) backlogs_ = open_(inner());
    return *backlogs_;
  }

  /// Finishes the plain successes of reserved jobs, and gives the other reserved jobs their rows.
  /// `known` gets the answers for which the store of rows must not be asked.
  Result<void> record_reserved(const RecordRequest& request,
                               std::unordered_map<DispatchId, RecordAnswer>& known,
                               Deadline deadline) {
    std::vector<DispatchId> successes;
    std::vector<DispatchId> others;
    for (const auto& update : request.updates)
      (is_plain_success(update) ? successes : others).push_back(update.dispatch_id);
    if (const auto plain = reserved_.find(successes); !plain.empty()) {
      ReservedEntries finished;
      auto done = backlogs().transact(deadline, [&](auto& transaction) -> Result<void> {
        finished = POSTRIDER_TRY(finish_jobs(transaction, plain));
        return {};
      });
      if (is_conflict(done)) {  // One of the events has got a row in another way.
        others.append_range(successes);
      } else if (!done) {
        return done;
      } else {
        reserved_.erase(plain);
        for (const auto& job : finished)
          known[job.row.dispatch_id] = RecordAnswer::recorded;
      }
    }
    const auto rowless = reserved_.find(others);
    auto given = give_own_rows(rowless, deadline);
    if (!is_conflict(given)) return given;
    for (const auto& job : rowless)
      known[job.row.dispatch_id] = RecordAnswer::locked;
    return {};
  }

  Result<void> give_own_rows(const ReservedEntries& jobs, Deadline deadline) {
    if (jobs.empty()) return {};
    std::set<std::tuple<WorkerId, std::string_view, std::int64_t>> wanted;
    for (const auto& job : jobs)
      wanted.emplace(job.row.worker, job.row.route, job.row.seq);
    POSTRIDER_TRY(backlogs().transact(deadline, [&](BacklogTransaction& transaction) {
      return give_rows(transaction, reservations_of(jobs), [&](const auto& of, std::int64_t seq) {
        return wanted.contains({of.worker, of.route, seq});
      });
    }));
    reserved_.erase(jobs);
    return {};
  }

  const std::function<std::unique_ptr<BacklogStore>(JobStore&)> open_;
  ReservedJobs& reserved_;
  const Clock& clock_;
  std::unique_ptr<BacklogStore> backlogs_;
  std::optional<ReservingFetch> fetch_;
};

}  // namespace

void ReservedJobs::set_routes(std::vector<std::string> routes) {
  const MutexLock lock(mutex_);
  routes_ = std::move(routes);
}

std::vector<std::string> ReservedJobs::routes() const {
  const MutexLock lock(mutex_);
  return routes_;
}

void ReservedJobs::add(std::vector<Entry> entries) {
  const MutexLock lock(mutex_);
  for (auto& entry : entries) {
    const auto dispatch = entry.row.dispatch_id;
    entries_.insert_or_assign(dispatch, std::move(entry));
  }
}

std::vector<ReservedJobs::Entry> ReservedJobs::find(
    const std::vector<DispatchId>& dispatches) const {
  std::vector<Entry> found;
  const MutexLock lock(mutex_);
  for (const auto& dispatch : dispatches) {
    if (const auto entry = entries_.find(dispatch); entry != entries_.end())
      found.push_back(entry->second);
  }
  return found;
}

std::vector<ReservedJobs::Entry> ReservedJobs::reserved_before(Instant time) const {
  std::vector<Entry> found;
  const MutexLock lock(mutex_);
  for (const auto& [dispatch, entry] : entries_) {
    if (entry.since <= time) found.push_back(entry);
  }
  return found;
}

void ReservedJobs::erase(const std::vector<Entry>& entries) {
  const MutexLock lock(mutex_);
  for (const auto& entry : entries)
    entries_.erase(entry.row.dispatch_id);
}

std::unique_ptr<JobStore> with_reservations(
    std::unique_ptr<JobStore> rows, std::function<std::unique_ptr<BacklogStore>(JobStore&)> open,
    ReservedJobs& reserved, const Clock& clock) {
  return std::make_unique<ReservingJobStore>(std::move(rows), std::move(open), reserved, clock);
}

}  // namespace postrider::engine
