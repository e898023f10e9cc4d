#include "core/job_isolation.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/assert.hpp"

namespace postrider::core {
namespace {

constexpr std::size_t uuid_version_byte = 6;

}  // namespace

JobSuspicion suspicion_of(const Job& job) {
  const auto& code = job.last_code;
  if (code == job_code::crash_suspect) return JobSuspicion::once;
  const bool strong = code == job_code::crash_suspect_again || code == job_code::worker_died ||
                      code == job_code::out_of_memory || code == job_code::exited_without_result;
  return strong ? JobSuspicion::strong : JobSuspicion::none;
}

std::string_view code_of(JobSuspicion suspicion) {
  POSTRIDER_ASSERT(suspicion != JobSuspicion::none);
  return suspicion == JobSuspicion::once ? job_code::crash_suspect : job_code::crash_suspect_again;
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
  alone_until_ = suspicion_of(task.job) == JobSuspicion::once ? now + probation : Instant::max();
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
  return attempt.worker_died && attempt.worker && workers_.contains(*attempt.worker);
}

}  // namespace postrider::core
