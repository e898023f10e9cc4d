#include "observe/service_failures.hpp"

namespace postrider::observe {

void ServiceFailures::report(const std::string& service, const Error& error,
                             std::optional<milliseconds> valid_for) {
  const auto now = clock_.steady();
  const MutexLock lock(mutex_);
  const auto [found, is_new] = entries_.try_emplace(service);
  auto& entry = found->second;
  const auto since = is_new || entry.expires < now ? now : entry.failure.since;
  entry = {{service, error.message, error.disposition == Disposition::stop, since},
           valid_for ? now + *valid_for : Instant::max()};
}

void ServiceFailures::clear(const std::string& service) {
  const MutexLock lock(mutex_);
  entries_.erase(service);
}

std::vector<ServiceFailures::Failure> ServiceFailures::current() const {
  const auto now = clock_.steady();
  const MutexLock lock(mutex_);
  std::vector<Failure> failures;
  for (const auto& [service, entry] : entries_) {
    if (now <= entry.expires) failures.push_back(entry.failure);
  }
  return failures;
}

}  // namespace postrider::observe
