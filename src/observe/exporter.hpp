#pragma once
/// \file
/// Sends spans or alerts in the background, so that a slow collector never slows a relay.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <postrider/publisher.hpp>

#include "base/mutex.hpp"
#include "observe/log.hpp"
#include "service/service.hpp"

namespace postrider::observe {

struct ExporterOptions {
  std::string name;  ///< in the log
  /// A request's body is `opening`, up to `batch` items separated by commas, and `closing`.
  std::string opening = {};
  std::string closing = {};
  std::size_t batch = 1;
  milliseconds linger{0};  ///< how long an incomplete batch waits for more
};

/// A request that fails is repeated under the same id until it is confirmed or rejected. Meanwhile
/// items wait in memory; those beyond `capacity` are dropped, and counted in the log.
///
/// Ownership: borrows the log. Thread safety: any thread.
/// Blocking: `finish` sends what is left, for `flush_patience` and one request at most.
class Exporter final : public service::Service {
 public:
  static constexpr std::size_t capacity = 10'000;
  static constexpr milliseconds flush_patience{5000};

  Exporter(std::unique_ptr<Publisher> publisher, ExporterOptions options, Log& log);

  Result<service::Next> step(const service::Context& context) override;
  void finish(const service::Context& context) override;

  /// `item` is JSON. Never waits.
  void add(std::string item);

 private:
  /// Returns when a batch is due, which may be now.
  service::Next next_batch_at(Instant now);
  /// Makes `request_` of the next items. Returns false if there are none.
  bool take_batch(const Clock& clock);
  /// Sends `request_` once. It keeps the request, and sets `retry_at_`, if it has to be repeated.
  void send_request(const Clock& clock);
  Outcome attempt(const std::shared_ptr<const Event>& request);
  void report_dropped(std::size_t more);

  const std::unique_ptr<Publisher> publisher_;
  const ExporterOptions options_;
  Log& log_;
  const std::unique_ptr<Random> random_ = system_random();
  IdGenerator ids_{system_clock(), *random_};
  std::uint64_t attempts_ = 0;
  bool failing_ = false;
  std::shared_ptr<const Event> request_;
  std::size_t request_items_ = 0;
  std::uint32_t request_failures_ = 0;
  Instant retry_at_;
  std::optional<Instant> lingers_until_;
  Mutex mutex_;
  std::deque<std::string> items_ POSTRIDER_GUARDED_BY(mutex_);
  std::size_t dropped_ POSTRIDER_GUARDED_BY(mutex_) = 0;
};

}  // namespace postrider::observe
