#include "core/worker/handler_circuit.hpp"

#include <algorithm>
#include <utility>

namespace postrider::core {
namespace {

constexpr milliseconds min_handler_pause{100};
constexpr milliseconds max_handler_pause{5000};
constexpr milliseconds handler_probe_time{1000};
constexpr int max_suspect_doublings = 6;
// A suspect that has been forgotten only gets one more free try.
constexpr std::size_t max_suspect_jobs = 10'000;

}  // namespace

HandlerCircuit::HandlerCircuit(Random& random)
    : random_(&random), backoff_(min_handler_pause, max_handler_pause, random) {}

bool HandlerCircuit::blames_job(const DeliveryId& job, bool has_company) {
  if (!first_failed_) first_failed_ = job;
  several_failed_ = several_failed_ || *first_failed_ != job;
  if (const auto known = suspects_.find(job); known != suspects_.end()) {
    return known->second != results_ || !several_failed_;
  }
  if (suspects_.size() == max_suspect_jobs) suspects_.erase(suspects_.begin());
  suspects_.emplace(job, results_);
  return !has_company && !several_failed_;
}

void HandlerCircuit::on_started(Instant now) {
  if (!backoff_.failing() || probing_ || now < paused_until_) return;
  probing_ = true;
  paused_until_ = now + handler_probe_time;
}

// The jobs that were running when the circuit opened fail together. They count as one failure.
bool HandlerCircuit::on_failure(Instant now) {
  const bool was_closed = !backoff_.failing();
  if (std::exchange(probing_, false) || was_closed) paused_until_ = now + backoff_.next();
  return was_closed;
}

bool HandlerCircuit::on_result(const DeliveryId& job) {
  const bool was_open = backoff_.failing();
  ++results_;
  suspects_.erase(job);
  first_failed_.reset();
  several_failed_ = probing_ = false;
  backoff_.reset();
  return was_open;
}

std::size_t HandlerCircuit::allowance(std::size_t wanted, std::size_t fetching, Instant now) const {
  if (!backoff_.failing()) return wanted;
  if (now < paused_until_) return 0;
  if (probing_) return wanted;
  return fetching > 0 ? 0 : std::min<std::size_t>(wanted, 1);
}

std::optional<Instant> HandlerCircuit::paused_until(Instant now) const {
  if (!backoff_.failing() || now >= paused_until_) return std::nullopt;
  return paused_until_;
}

milliseconds HandlerCircuit::suspect_delay(const Job& job) {
  const auto longest =
      handler_probe_time * (1 << std::clamp(job.interruptions, 0, max_suspect_doublings));
  const auto spread = static_cast<std::uint64_t>((longest - handler_probe_time).count());
  return longest - milliseconds(static_cast<std::int64_t>(random_->next() % (spread + 1)));
}

}  // namespace postrider::core
