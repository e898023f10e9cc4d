#pragma once
/// \file
/// Decorators that measure what passes through the seams, so that neither the core nor a
/// backend counts anything.
///
/// Ownership: `Metrics` and `Health` are borrowed. Thread safety: as the decorated seam.

#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <tuple>

#include <postrider/observer.hpp>
#include <postrider/publisher.hpp>
#include <postrider/store.hpp>
#include <postrider/worker.hpp>

#include "base/mutex.hpp"
#include "observe/health.hpp"
#include "observe/metrics.hpp"

namespace postrider::observe {

/// It follows each read that has found work, and its error counts as that of the read. It must
/// then release the jobs that were fetched.
using WorkCheck = std::function<Result<void>(std::span<const Task> fetched)>;

[[nodiscard]] std::unique_ptr<Store> metered(std::unique_ptr<Store> store, Metrics& metrics,
                                             Health& health, WorkCheck check = {});
[[nodiscard]] std::unique_ptr<Publisher> metered(std::unique_ptr<Publisher> publisher,
                                                 const std::string& route, Metrics& metrics);
[[nodiscard]] JobStoreFactory metered(JobStoreFactory stores, Metrics& metrics, Health& health,
                                      WorkCheck check = {});
[[nodiscard]] JobRunnerFactory metered(JobRunnerFactory runner, Metrics& metrics);

/// Counts every notice, tells `health`, and hands it on to `inner`, which is borrowed.
class MeteredObserver final : public Observer {
 public:
  MeteredObserver(Observer& inner, Metrics& metrics, Health& health)
      : inner_(inner), metrics_(metrics), health_(health) {}
  void notice(const Notice& notice) override;

 private:
  struct JobCounters {
    prometheus::Counter* of_kind = nullptr;
    prometheus::Counter* of_job = nullptr;
  };

  void count_job(const Notice& notice);

  Observer& inner_;
  Metrics& metrics_;
  Health& health_;
  Mutex mutex_;
  /// By kind, queue and job. Every job has a notice, and the registry is slow to search.
  std::map<std::tuple<NoticeKind, std::string, std::string>, JobCounters, std::less<>> job_counters_
      POSTRIDER_GUARDED_BY(mutex_);
};

}  // namespace postrider::observe
