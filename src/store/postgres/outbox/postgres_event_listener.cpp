// Wakes a relay when a writer commits, and keeps writers from notifying while they are busy: that
// would cost CPU time for nothing. The gate that does so is described in sql/wakeup.sql.
#include <poll.h>

#include <algorithm>
#include <atomic>
#include <functional>
#include <optional>
#include <thread>
#include <utility>

#include "base/bell.hpp"
#include "store/common/wakeup_reporter.hpp"
#include "store/postgres/connection/postgres_rechecks.hpp"
#include "store/postgres/outbox/postgres_store.hpp"

namespace postrider::store::postgres {
namespace {

class EventListener final : public Waker {
 public:
  EventListener(PostgresOptions options, EventSource source)
      : connection_(std::move(options), Use::relay), automatic_(source == EventSource::automatic) {
    connection_.keep_session(Loan::listener);
  }
  ~EventListener() override { stop(); }
  EventListener(const EventListener&) = delete;
  EventListener& operator=(const EventListener&) = delete;

  void start(std::function<void()> wake, Observer& observer) override {
    wake_ = std::move(wake);
    reporter_.emplace(observer);
    stopping_ = false;
    bell_.silence();
    thread_ = std::thread([this] { run(); });
  }

  void stop() override {
    stopping_ = true;
    bell_.ring();
    if (thread_.joinable()) thread_.join();
  }

  [[nodiscard]] bool is_listening() const noexcept override { return is_listening_; }

 private:
  /// Writers are busy from 400 commits a second: then the relay gathers events anyway.
  static constexpr milliseconds window{100};
  static constexpr std::int64_t busy_per_window = 40;
  static constexpr milliseconds wake_interval_while_busy{5};
  static constexpr milliseconds retry_pause{1000};
  /// How often `auto` checks whether notifications have become possible.
  static constexpr milliseconds unavailable_pause{60'000};
  /// Of one statement. It also bounds how long `stop` waits.
  static constexpr milliseconds call_patience{3000};

  void run() {
    while (!stopping_) {
      const auto served = automatic_ ? serve_automatically() : serve();
      if (is_listening_.exchange(false)) wake_();
      if (served) continue;
      connection_.close();
      reporter_->failed(served.error());
      if (served.error().code == ErrorCode::unsupported) return;
      pause(retry_pause);
    }
    connection_.close();
  }

  // One quiet phase and the busy one after it.
  Result<void> serve() {
    if (auto listening = listen(); !listening) return listening;
    reporter_->listening();
    is_listening_ = true;
    wake_();
    if (auto quiet = pass_on_until_busy(); !quiet || stopping_) return quiet;
    const auto closed = connection_.write(std::vector<Call>{{"wakeup_close_gate"}}, deadline());
    if (closed) return wait_until_quiet();
    // Another relay has closed it, or a writer's transaction is long.
    if (closed.error().code == ErrorCode::busy) return {};
    return closed.error();
  }

  // The same for `auto`. Where it cannot listen, the relay's adaptive polling is all that is
  // needed.
  Result<void> serve_automatically() {
    if (auto opened = connection_.open(deadline()); !opened) return opened;
    const auto found = connection_.read(std::vector<Call>{{"wakeup_inspect_auto"}}, deadline());
    if (!found) return found.error();
    if (found->front().empty() || connection_.pooled()) {
      connection_.close();
      pause(unavailable_pause);
      return {};
    }
    if (auto begun = connection_.begin(deadline()); !begun) return begun;
    if (auto listening = listen_on(found->front().text(0, 0), deadline()); !listening) {
      return listening;
    }
    ask_pause_ = wake_interval_while_busy;
    if (auto asked = ask_for_notifications(); !asked) return asked;
    reporter_->listening();
    is_listening_ = true;
    wake_();
    if (auto quiet = pass_on_until_busy(); !quiet || stopping_) return quiet;
    const auto released = connection_.read(std::vector<Call>{{"wakeup_open_gate"}}, deadline());
    if (!released) return released.error();
    return wait_until_quiet();
  }

  // Repeated, because the lock may become free, and as a sign of life. A writer has it only for a
  // moment, and nobody notifies until a relay has it, so the first repetitions come quickly.
  Result<void> ask_for_notifications() {
    const auto session = connection_.session();
    const auto asked = connection_.read(std::vector<Call>{{"wakeup_ask"}}, deadline());
    if (!asked) return asked.error();
    if (session != connection_.session()) {
      return Error{ErrorCode::unavailable, Disposition::retry,
                   "the listening session has ended, and is opened again.", "postgres", ""};
    }
    ask_again_ = Deadline::after(asked->front().boolean(0, 0) ? call_patience : ask_pause_);
    ask_pause_ = std::min(2 * ask_pause_, retry_pause);
    return {};
  }

  Result<void> listen() {
    const auto until = deadline();
    const auto kept = connection_.keeps_session(until);
    if (!kept) return kept.error();
    if (!*kept) {
      return Error{ErrorCode::unsupported, Disposition::retry,
                   "LISTEN does not work through a pooler in transaction mode, so the relay only "
                   "polls. Connect directly for lower latency.",
                   "postgres", ""};
    }
    if (auto begun = connection_.begin(until); !begun) return begun;
    const auto found =
        connection_.run(std::vector<Call>{{"wakeup_inspect"}, {"wakeup_open_gate"}}, until);
    if (!found) return found.error();
    if (found->front().empty()) {
      return Error{ErrorCode::not_found, Disposition::retry,
                   "writers do not notify, so the relay only polls. Run `postrider source create "
                   "notify`.",
                   "postgres", ""};
    }
    return listen_on(found->front().text(0, 0), until);
  }

  // Ends the open transaction.
  Result<void> listen_on(std::string_view channel, Deadline until) {
    const auto sql = "LISTEN " + std::string(channel);
    if (auto told = connection_.run_script(sql, "LISTEN", until); !told) return told;
    return connection_.commit(until);
  }

  Result<void> pass_on_until_busy() {
    auto window_end = Deadline::after(window);
    for (std::int64_t commits = 0; commits < busy_per_window && !stopping_;) {
      if (automatic_ && ask_again_.passed()) {
        if (auto asked = ask_for_notifications(); !asked) return asked;
      }
      const auto wait = rechecks_.limit(automatic_ ? ask_again_.remaining() : call_patience, now());
      const auto heard = connection_.await_notification(bell_.descriptor(), Deadline::after(wait));
      if (!heard) return heard.error();
      if (announces_silent_writers(*heard)) rechecks_.restart(now());
      if (rechecks_.take_due(now()) || !heard->empty()) wake_();
      commits += std::ssize(*heard);
      // What has piled up during a longer time says nothing about the rate.
      if (window_end.passed()) {
        window_end = Deadline::after(window);
        commits = 0;
      }
    }
    return {};
  }

  // Behind the closed gate the sequence tells how much is written. Half the rate opens it again.
  Result<void> wait_until_quiet() {
    for (std::optional<std::int64_t> before; !stopping_; wake_through_window()) {
      const auto last = connection_.read(std::vector<Call>{{"events_last_seq"}}, deadline());
      if (!last) return last.error();
      const auto seq = last->front().integer(0, 0);
      if (before && seq - *before < busy_per_window / 2) break;
      before = seq;
    }
    rechecks_.restart(now());  // for the transactions that found the gate closed and are still open
    return {};
  }

  // A relay that has been woken lately polls slowly, and does not know that the gate has closed.
  // Under heavy traffic it gathers events regardless of wake-ups, so these cost it no claim.
  void wake_through_window() {
    for (const auto end = Deadline::after(window); !stopping_ && !end.passed();) {
      wake_();
      pause(wake_interval_while_busy);
    }
  }

  [[nodiscard]] static Instant now() { return system_clock().steady(); }
  [[nodiscard]] static Deadline deadline() { return Deadline::after(call_patience); }

  void pause(milliseconds wait) {
    pollfd bell{bell_.descriptor(), POLLIN, 0};
    ::poll(&bell, 1, static_cast<int>(wait.count()));
  }

  PostgresConnection connection_;
  const bool automatic_;
  Deadline ask_again_ = Deadline::after(milliseconds::zero());
  milliseconds ask_pause_ = wake_interval_while_busy;
  Rechecks rechecks_;
  std::function<void()> wake_;
  std::optional<WakeupReporter> reporter_;
  Bell bell_;
  std::atomic<bool> stopping_ = false;
  std::atomic<bool> is_listening_ = false;
  std::thread thread_;
};

}  // namespace

std::shared_ptr<Waker> make_event_listener(PostgresOptions options, EventSource source) {
  return std::make_shared<EventListener>(std::move(options), source);
}

}  // namespace postrider::store::postgres
