// Wakes the relays and workers of many stores through one connection and one thread.
#include <poll.h>

#include <algorithm>
#include <atomic>
#include <iterator>
#include <set>
#include <thread>
#include <utility>

#include <fmt/format.h>

#include "base/bell.hpp"
#include "base/shared_in_process.hpp"
#include "base/try.hpp"
#include "store/common/wakeup_reporter.hpp"
#include "store/postgres/connection/postgres_connection.hpp"
#include "store/postgres/connection/postgres_rechecks.hpp"
#include "store/postgres/listener/notify_allowance.hpp"
#include "store/sql/postgres_scaling.hpp"

namespace postrider {
namespace store::postgres {
namespace {

/// One store's relay or worker. The listener's mutex guards it.
struct Sleeper {
  SchemaNames names;
  std::vector<std::string> queues;  ///< It is empty for a relay.
  std::function<void()> wake = {};
  std::optional<WakeupReporter> reporter = {};
  std::int64_t table = 0;
  std::string channel = {};  ///< It is empty while nothing can be heard.
  Rechecks rechecks = {};
  std::optional<Instant> muted_until = {};  ///< Its writers are not asked to notify until then.
  std::atomic<bool> is_listening = false;

  [[nodiscard]] bool is_relay() const { return queues.empty(); }
  [[nodiscard]] bool is_muted() const { return muted_until.has_value(); }

  void set_listening(bool listens) {
    if (is_listening.exchange(listens) != listens) wake();
  }

  void hear(const std::vector<std::string>& payloads, Instant now) {
    const bool is_own =
        is_relay() || std::ranges::find_first_of(payloads, queues) != payloads.end();
    if (announces_silent_writers(payloads)) is_own ? rechecks.restart(now) : rechecks.extend(now);
    if (is_own) wake();
  }
};

template <class T>
std::vector<T> only_in_first(const std::set<T>& first, const std::set<T>& second) {
  std::vector<T> difference;
  std::ranges::set_difference(first, second, std::back_inserter(difference));
  return difference;
}

class DatabaseListener {
 public:
  explicit DatabaseListener(PostgresOptions options) : connection_(std::move(options), Use::relay) {
    connection_.keep_session(Loan::listener);
    thread_ = std::thread([this] { run(); });
  }
  ~DatabaseListener() {
    is_stopping_ = true;
    stop_bell_.ring();
    thread_.join();
  }
  DatabaseListener(const DatabaseListener&) = delete;
  DatabaseListener& operator=(const DatabaseListener&) = delete;

  void add(std::shared_ptr<Sleeper> sleeper) {
    const MutexLock lock(mutex_);
    sleepers_.push_back(std::move(sleeper));
    has_new_members_ = true;
  }

  void remove(const std::shared_ptr<Sleeper>& sleeper) {
    const MutexLock lock(mutex_);
    std::erase(sleepers_, sleeper);
    sleeper->is_listening = false;
  }

 private:
  /// It also bounds how long the destructor waits for a server that hangs.
  static constexpr milliseconds call_timeout{3000};
  /// A refresh follows recreated tables, takes locks that have become free, and is a sign of life.
  static constexpr milliseconds refresh_interval{2000};
  static constexpr milliseconds longest_wait{250};
  static constexpr milliseconds retry_pause{1000};
  static constexpr milliseconds pooled_pause{60'000};
  static constexpr milliseconds crowded_pause{5000};
  /// Every role may notify, and every wake-up costs a read.
  static constexpr milliseconds pause_after_wakeup{2};
  /// One muted relay is woken this often, in turns.
  static constexpr milliseconds muted_wake_interval{20};

  void run() {
    while (!is_stopping_) {
      const auto next_try = serve();
      connection_.close();
      channels_.clear();
      locks_.clear();
      {
        const MutexLock lock(mutex_);
        for (const auto& sleeper : sleepers_)
          sleeper->set_listening(false);
        if (!next_try && !sleepers_.empty())
          sleepers_.front()->reporter.value().failed(next_try.error());
      }
      pause(next_try ? *next_try : retry_pause);
    }
  }

  /// Runs one session, and returns the pause before the next.
  Result<milliseconds> serve() {
    if (!connection_.can_spare_listener()) return crowded_pause;
    const bool keeps_session = POSTRIDER_TRY(connection_.keeps_session(deadline()));
    if (!keeps_session) return pooled_pause;
    auto refresh = Deadline::after(milliseconds::zero());
    for (const auto session = connection_.session(); session == connection_.session();) {
      if (is_stopping_ || !connection_.can_spare_listener()) return crowded_pause;
      if (has_new_members_.exchange(false) || refresh.passed()) {
        POSTRIDER_TRY(find_tables());
        refresh = Deadline::after(refresh_interval);
      }
      if (std::exchange(must_subscribe_, false)) POSTRIDER_TRY(subscribe());
      const auto heard =
          POSTRIDER_TRY(connection_.await_channels(stop_bell_.descriptor(), next_timer()));
      pass_on(heard);
      if (!heard.empty()) pause(pause_after_wakeup);
    }
    return retry_pause;
  }

  Result<void> find_tables() {
    std::vector<std::shared_ptr<Sleeper>> asked;
    {
      const MutexLock lock(mutex_);
      asked = sleepers_;
    }
    std::vector<std::string> schemas;
    std::vector<std::string> tables;
    for (const auto& sleeper : asked) {
      schemas.push_back(sleeper->names.schema);
      tables.push_back(sleeper->names.prefix +
                       (sleeper->is_relay() ? "outbox_events" : "outbox_deliveries"));
    }
    std::vector<Call> calls{{"listener_find_tables"}};
    calls[0].parameters.texts(schemas).texts(tables);
    const auto found = POSTRIDER_TRY(connection_.read(calls, deadline()));
    const MutexLock lock(mutex_);
    for (int row = 0; const auto& sleeper : asked) {
      sleeper->table = found[0].any_integer(row, 0);
      // A transaction that has notified cannot be prepared, and a pooler's session outlives ours.
      const bool may_ask =
          sleeper->table != 0 && !found[0].boolean(row, 2) && !connection_.pooled();
      sleeper->channel = may_ask ? fmt::format("postrider_events_{}", sleeper->table) : "";
      if (!sleeper->is_relay()) sleeper->channel = found[0].text(row, 1);
      ++row;
    }
    must_subscribe_ = true;
    return {};
  }

  /// Gives the session the channels and locks that the sleepers need now.
  Result<void> subscribe() {
    std::set<std::string> channels;
    std::set<std::int64_t> locks;
    {
      const MutexLock lock(mutex_);
      for (const auto& sleeper : sleepers_) {
        if (sleeper->channel.empty()) continue;
        channels.insert(sleeper->channel);
        if (sleeper->is_relay() && !sleeper->is_muted()) locks.insert(sleeper->table);
      }
    }
    POSTRIDER_TRY(listen_on(std::move(channels)));
    const auto gained = POSTRIDER_TRY(hold(locks));
    const MutexLock lock(mutex_);
    for (const auto& sleeper : sleepers_) {
      sleeper->set_listening(channels_.contains(sleeper->channel) && !sleeper->is_muted());
      // Transactions that inserted before the lock was taken commit silently.
      if (gained.contains(sleeper->table)) sleeper->rechecks.restart(now());
    }
    if (!sleepers_.empty() && !channels_.empty()) sleepers_.front()->reporter.value().listening();
    return {};
  }

  Result<void> listen_on(std::set<std::string> wanted) {
    std::string script;  // We have made the names, of letters, digits and '_'.
    for (const auto& channel : only_in_first(channels_, wanted))
      script += fmt::format("UNLISTEN {};", channel);
    for (const auto& channel : only_in_first(wanted, channels_))
      script += fmt::format("LISTEN {};", channel);
    if (script.empty()) return {};
    channels_ = std::move(wanted);
    const auto until = deadline();
    POSTRIDER_TRY(connection_.begin(until));
    POSTRIDER_TRY(connection_.run_script(script, "LISTEN", until));
    return connection_.commit(until);
  }

  /// Returns the locks that it has gained. Another relay may hold the rest, with the same effect.
  Result<std::set<std::int64_t>> hold(const std::set<std::int64_t>& wanted) {
    std::set<std::int64_t> gained;
    if (wanted == locks_) return gained;
    std::vector<Call> calls{{"listener_stop_asking"}, {"listener_ask"}};
    calls[0].parameters.integers(only_in_first(locks_, wanted));
    calls[1].parameters.integers(only_in_first(wanted, locks_));
    const auto rows = POSTRIDER_TRY(connection_.read(calls, deadline()));
    for (int row = 0; row < rows[1].size(); ++row)
      gained.insert(rows[1].integer(row, 0));
    std::erase_if(locks_, [&](std::int64_t table) { return !wanted.contains(table); });
    locks_.insert(gained.begin(), gained.end());
    return gained;
  }

  void pass_on(const PayloadsByChannel& heard) {
    const MutexLock lock(mutex_);
    const auto at = now();
    auto muted = std::ranges::count_if(sleepers_, &Sleeper::is_muted);
    for (const auto& sleeper : sleepers_) {
      const bool was_muted = sleeper->is_muted();
      if (sleeper->muted_until <= at) sleeper->muted_until.reset();
      if (const auto own = heard.find(sleeper->channel); own != heard.end()) {
        sleeper->hear(own->second, at);
        if (sleeper->is_relay() && !allowance_.take(std::ssize(own->second), at) && !was_muted)
          sleeper->muted_until = at + NotifyAllowance::mute_time(muted++);
      }
      if (sleeper->rechecks.take_due(at)) sleeper->wake();
      must_subscribe_ |= was_muted != sleeper->is_muted();
    }
    if (muted > 0 && next_turn_.passed()) wake_next_muted();
  }

  void wake_next_muted() POSTRIDER_REQUIRES(mutex_) {
    next_turn_ = Deadline::after(muted_wake_interval);
    for (auto left = sleepers_.size(); left > 0; --left) {
      const auto& sleeper = sleepers_[++turn_ % sleepers_.size()];
      if (sleeper->is_muted()) return sleeper->wake();
    }
  }

  [[nodiscard]] Deadline next_timer() {
    const MutexLock lock(mutex_);
    const auto at = now();
    const bool has_muted = std::ranges::any_of(sleepers_, &Sleeper::is_muted);
    auto wait = has_muted ? muted_wake_interval : longest_wait;
    for (const auto& sleeper : sleepers_)
      wait = sleeper->rechecks.limit(wait, at);
    return Deadline::after(wait);
  }

  void pause(milliseconds wait) {
    pollfd bell{stop_bell_.descriptor(), POLLIN, 0};
    ::poll(&bell, 1, static_cast<int>(wait.count()));
  }

  [[nodiscard]] static Instant now() { return system_clock().steady(); }
  [[nodiscard]] static Deadline deadline() { return Deadline::after(call_timeout); }

  Mutex mutex_;
  std::vector<std::shared_ptr<Sleeper>> sleepers_ POSTRIDER_GUARDED_BY(mutex_);
  std::atomic<bool> has_new_members_ = false;
  std::atomic<bool> is_stopping_ = false;
  Bell stop_bell_;

  // Only the thread uses these.
  PostgresConnection connection_;
  std::set<std::string> channels_;
  std::set<std::int64_t> locks_;
  bool must_subscribe_ = false;
  NotifyAllowance allowance_;
  std::size_t turn_ = 0;
  Deadline next_turn_ = Deadline::after(milliseconds::zero());
  std::thread thread_;
};

class SharedWaker final : public Waker {
 public:
  SharedWaker(PostgresOptions options, std::vector<std::string> queues)
      : options_(std::move(options)) {
    sleeper_->names = options_.names;
    sleeper_->queues = std::move(queues);
  }
  ~SharedWaker() override { stop(); }
  SharedWaker(const SharedWaker&) = delete;
  SharedWaker& operator=(const SharedWaker&) = delete;

  void start(std::function<void()> wake, Observer& observer) override {
    sleeper_->wake = std::move(wake);
    sleeper_->reporter.emplace(observer);
    listener_ = shared_in_process<DatabaseListener>(
        fmt::format("{} {}", fmt::ptr(options_.pool.get()), options_.conninfo),
        [&] { return std::make_shared<DatabaseListener>(options_); });
    listener_->add(sleeper_);
  }

  void stop() override {
    if (const auto listener = std::exchange(listener_, nullptr)) listener->remove(sleeper_);
  }

  [[nodiscard]] bool is_listening() const noexcept override { return sleeper_->is_listening; }

 private:
  const PostgresOptions options_;
  const std::shared_ptr<Sleeper> sleeper_ = std::make_shared<Sleeper>();
  std::shared_ptr<DatabaseListener> listener_;
};

}  // namespace
}  // namespace store::postgres

std::shared_ptr<Waker> make_postgres_shared_event_waker(PostgresOptions options) {
  return std::make_shared<store::postgres::SharedWaker>(std::move(options),
                                                        std::vector<std::string>());
}

std::shared_ptr<Waker> make_postgres_shared_job_waker(PostgresOptions options,
                                                      std::vector<std::string> queues) {
  return std::make_shared<store::postgres::SharedWaker>(std::move(options), std::move(queues));
}

}  // namespace postrider
