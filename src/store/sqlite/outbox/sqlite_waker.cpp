// The kernel tells of a write to the log before its commit can be read; `data_version` tells when
// it can. So a write starts a short time in which the version is watched closely.
#include <functional>
#include <optional>
#include <thread>
#include <utility>

#include "base/system.hpp"
#include "store/common/wakeup_reporter.hpp"
#include "store/sql/sqlite_scaling.hpp"
#include "store/sqlite/connection/sqlite_commit_watch.hpp"
#include "store/sqlite/connection/sqlite_connection.hpp"

namespace postrider {
namespace store::sqlite {
namespace {

class CommitWaker final : public Waker {
 public:
  explicit CommitWaker(SqliteOptions options)
      : connection_(without_create(std::move(options)), Access::read_only) {}

  void start(std::function<void()> wake, Observer& observer) override {
    wake_ = std::move(wake);
    thread_ = std::jthread([this, &observer](const std::stop_token& stop) { run(stop, observer); });
  }

  void stop() override { thread_ = {}; }

 private:
  /// Between two looks after a write; it also bounds the wake-ups that busy writers cause.
  static constexpr milliseconds close_pause{1};
  /// A commit whose flush takes longer is found after `idle_pause`, or by polling.
  static constexpr milliseconds flush_patience{20};
  static constexpr milliseconds idle_pause{1000};

  void run(const std::stop_token& stop, Observer& observer) {
    const std::stop_callback interrupt(stop, [this] { watch_.wake(); });
    WakeupReporter reporter(observer);
    while (!stop.stop_requested()) {
      if (const auto looked = look()) {
        reporter.listening();
      } else {
        reporter.failed(looked.error());
      }
      pause();
    }
  }

  Result<void> look() {
    if (auto ready = connection_.ready(Deadline::after(idle_pause)); !ready) return ready;
    const auto version = connection_.data_version();  // The first read creates the log.
    if (!version) return version.error();
    watch_.arm(connection_.log_path());
    if (std::exchange(version_, *version) != *version) wake_();
    if (watch_.works() || !os::can_watch_files()) return {};
    return Error{ErrorCode::unavailable, Disposition::retry,
                 "the database's log cannot be watched. Raise fs.inotify.max_user_instances.",
                 "sqlite", ""};
  }

  void pause() {
    const auto woken = watch_.wait(flushed_by_.passed() ? idle_pause : milliseconds::zero());
    if (woken == SqliteCommitWatch::Woken::by_write) flushed_by_ = Deadline::after(flush_patience);
    std::this_thread::sleep_for(close_pause);
  }

  SqliteConnection connection_;
  SqliteCommitWatch watch_;
  std::function<void()> wake_;
  std::optional<std::int64_t> version_;
  Deadline flushed_by_ = Deadline::after(milliseconds::zero());
  std::jthread thread_;  // last, so that it ends first
};

}  // namespace
}  // namespace store::sqlite

std::shared_ptr<Waker> make_sqlite_waker(SqliteOptions options) {
  return std::make_shared<store::sqlite::CommitWaker>(std::move(options));
}

}  // namespace postrider
