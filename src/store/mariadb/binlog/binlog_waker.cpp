// Wakes a relay from the binary log. Each stream begins at the log's end, and with a wake-up that
// covers whatever was committed before. So a failover, a purged log and a restart are all alike.
#include <poll.h>

#include <algorithm>
#include <atomic>
#include <functional>
#include <stop_token>
#include <thread>
#include <utility>

#include "base/bell.hpp"
#include "base/try.hpp"
#include "store/common/wakeup_reporter.hpp"
#include "store/mariadb/binlog/binlog_filter.hpp"
#include "store/mariadb/binlog/binlog_stream.hpp"
#include "store/sql/mariadb_scaling.hpp"

namespace postrider {
namespace store::mariadb {
namespace {

class BinlogWaker final : public Waker {
 public:
  BinlogWaker(MariadbOptions options, milliseconds silence_timeout)
      : options_(std::move(options)), silence_timeout_(silence_timeout) {}

  void start(std::function<void()> wake, Observer& observer) override {
    wake_ = std::move(wake);
    thread_ = std::jthread(
        [this, &observer](const std::stop_token& stop) { run(stop, WakeupReporter(observer)); });
  }
  void stop() override { thread_ = {}; }
  [[nodiscard]] bool is_listening() const noexcept override { return is_listening_; }

 private:
  /// It also bounds how long `stop` waits.
  static constexpr milliseconds open_timeout{3000};
  /// The time between the starts of two streams doubles while none can be opened.
  static constexpr milliseconds min_interval{500};
  static constexpr milliseconds max_interval{16'000};

  void run(const std::stop_token& stop, WakeupReporter reporter) {
    Bell stopped;
    const std::stop_callback ring(stop, [&stopped] { stopped.ring(); });
    for (auto interval = min_interval; !stop.stop_requested();) {
      const auto next_start = Deadline::after(interval);
      const auto opened = follow_stream(stop, reporter);
      if (!opened) reporter.failed(opened.error());
      interval = opened ? min_interval : std::min(2 * interval, max_interval);
      pollfd bell{stopped.descriptor(), POLLIN, 0};
      ::poll(&bell, 1, static_cast<int>(std::min(interval, next_start.remaining()).count()));
    }
  }

  /// The end of a stream is no failure, because that is also how a huge record is skipped.
  Result<void> follow_stream(const std::stop_token& stop, WakeupReporter& reporter) {
    BinlogStream stream(options_);
    POSTRIDER_TRY(stream.open(silence_timeout_, Deadline::after(open_timeout)));
    const std::stop_callback interrupt(stop, [&stream] { stream.interrupt(); });
    BinlogFilter filter(stream.database(), options_.names.prefix + "outbox_events");
    reporter.listening();
    set_listening(true);
    while (const auto record = stream.next()) {
      if (filter.may_insert(*record)) wake_();
    }
    set_listening(false);
    return {};
  }

  void set_listening(bool is_listening) {
    is_listening_ = is_listening;
    wake_();
  }

  const MariadbOptions options_;
  const milliseconds silence_timeout_;
  std::function<void()> wake_;
  std::atomic<bool> is_listening_ = false;
  std::jthread thread_;  // It is last, so that it ends first.
};

}  // namespace
}  // namespace store::mariadb

std::shared_ptr<Waker> make_mariadb_waker(MariadbOptions options, const ReadOptions& read) {
  return std::make_shared<store::mariadb::BinlogWaker>(std::move(options), read.wal_timeout);
}

}  // namespace postrider
