#include "daemon/store_monitor.hpp"

#include <functional>

#include "cli/feature.hpp"

namespace postrider::cli {

std::shared_ptr<service::Service> StoreMonitor::follow(const Session& session) {
  auto followed = std::make_shared<const Session>(session);
  const MutexLock lock(mutex_);
  session_.swap(followed);
  if (sampler_) return nullptr;
  const auto& settings = session.settings();
  const observe::SamplerOptions options{settings.metrics.sample_interval,
                                        settings.relay.store_timeout,
                                        sampling_.decides_readiness ? &health_ : nullptr,
                                        session.backend().database(),
                                        &metrics_,
                                        std::bind_front(&StoreMonitor::add_feature_figures, this),
                                        &sampling_.stores};
  sampler_ = std::make_unique<observe::Sampler>(
      session.backend().operations(), session.backend().job_operations(), options, system_clock());
  if (sampling_.keeps_history) sampler_->keep_history();
  return {shared_from_this(), sampler_.get()};
}

void StoreMonitor::add_feature_figures(const std::shared_ptr<Database>& tables, Deadline deadline,
                                       observe::Sample& sample) const {
  const auto sampled = session();
  for (const auto& feature : features()) {
    if (feature.add_to_sample != nullptr)
      feature.add_to_sample({sampled->settings(), sampled->backend(), tables, deadline}, sample);
  }
}

std::shared_ptr<const Session> StoreMonitor::session() const {
  const MutexLock lock(mutex_);
  return session_;
}

void StoreMonitor::set_failure(std::string why) {
  const MutexLock lock(mutex_);
  failure_ = std::move(why);
}

std::string StoreMonitor::failure() const {
  const MutexLock lock(mutex_);
  return failure_;
}

std::optional<std::string_view> StoreMonitor::not_ready() const {
  return failure().empty() ? health_.not_ready() : "failed";
}

}  // namespace postrider::cli
