#include "core/jobs/job_isolation.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/assert.hpp"

namespace postrider::core {
namespace {

constexpr std::size_t uuid_version_byte = 6;
constexpr int crashes_until_probation = 3;
constexpr int crashes_until_alone = 4;

// Nothing is known, or it was SIGKILL or SIGTERM, which a shell reports as 128 more.
bool may_come_from_outside(const WorkerDeath& death) {
  if (death.out_of_memory) return false;
  if (death.signal == 0 && !death.exit_code) return true;
  const int signal = death.signal != 0 ? death.signal : *death.exit_code - 128;
  return signal == 9 || signal == 15;
}

}  // namespace

int crashes_seen(const Job& job) {
  const auto& code = job.last_code;
  if (code == job_code::crash_suspect) return 1;
  if (code == job_code::crash_suspect_again) return std::max(job.interruptions, 2);
  const bool own = code == job_code::worker_died || code == job_code::out_of_memory ||
                   code == job_code::exited_without_result;
  return own ? crashes_until_alone : 0;
}

JobSuspicion suspicion_of(const Job& job) {
  const int crashes = crashes_seen(job);
  if (crashes < crashes_until_probation) return JobSuspicion::none;
  return crashes < crashes_until_alone ? JobSuspicion::brief : JobSuspicion::strong;
}

std::string_view suspect_code(int crashes) {
  POSTRIDER_ASSERT(crashes > 0);
  return crashes == 1 ? job_code::crash_suspect : job_code::crash_suspect_again;
}

bool is_forgiven(const Job& job, const WorkerDeath& death) {
  const bool has_vanished = death == WorkerDeath{};
  return (job.on_worker_death == OnWorkerDeath::retry || has_vanished) && job.max_deaths > 0 &&
         suspicion_of(job) != JobSuspicion::strong && may_come_from_outside(death);
}

WorkerId as_shared_process(const WorkerId& id) {
  auto bytes = id.value().bytes();
  bytes[uuid_version_byte] = static_cast<std::uint8_t>((bytes[uuid_version_byte] & 0x0FU) | 0x80U);
  return WorkerId(Uuid(bytes));
}

bool JobIsolation::turns_away(const Job& job) const {
  return waiting_ && suspicion_of(job) != JobSuspicion::none;
}

void JobIsolation::admit(Task task, Instant fetched_at) {
  POSTRIDER_ASSERT(!waiting_);
  waiting_ = std::move(task);
  fetched_at_ = fetched_at;
}

milliseconds JobIsolation::time_limit() const {
  const auto& task = waiting_.value();
  return std::max(task.job.timeout_limit, task.until_timeout);
}

Instant JobIsolation::waits_until() const {
  return fetched_at_ + time_limit() / 2;
}

Task JobIsolation::start(Instant now) {
  const auto left = std::chrono::floor<milliseconds>(fetched_at_ + time_limit() - now);
  auto task = std::exchange(waiting_, std::nullopt).value();
  task.until_timeout = std::min(task.until_timeout, left);
  running_ = task.dispatch_id;
  alone_until_ = suspicion_of(task.job) == JobSuspicion::brief ? now + probation : Instant::max();
  one_by_one_ = true;
  return task;
}

void JobIsolation::on_ended(const DispatchId& dispatch) {
  if (running_ == dispatch) running_.reset();
  if (waiting_ && waiting_->dispatch_id == dispatch) waiting_.reset();
}

std::size_t JobIsolation::allowance(std::size_t wanted, std::size_t fetching, Instant now) const {
  if (waiting_ || (running_ && now < alone_until_)) return 0;
  if (!one_by_one_) return wanted;
  return fetching > 0 ? 0 : std::min<std::size_t>(wanted, 1);
}

std::optional<Instant> JobIsolation::probation_ends(Instant now) const {
  if (!running_ || alone_until_ <= now || alone_until_ == Instant::max()) return std::nullopt;
  return alone_until_;
}

// A batch that was cut can separate one job of a worker from the others, in this batch or the next.
void SharedCrashes::on_found(const LostBatch& batch) {
  std::set<WorkerId> seen;
  const auto earlier = std::exchange(workers_, {});
  for (const auto& lost : batch.attempts) {
    if (!lost.worker_died || !lost.worker) continue;
    const auto& id = *lost.worker;
    if (as_shared_process(id) != id) continue;
    if (!seen.insert(id).second || batch.more || earlier.contains(id)) workers_.insert(id);
  }
}

bool SharedCrashes::includes(const LostAttempt& attempt) const {
  if (!attempt.worker_died || !attempt.worker) return false;
  const auto& id = *attempt.worker;
  return workers_.contains(id) || (as_shared_process(id) == id && is_forgiven(attempt.job, {}));
}

}  // namespace postrider::core
