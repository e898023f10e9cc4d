#include "store/common/pool/link_pool.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <utility>

#include "base/system.hpp"
#include "values/server_full.hpp"

namespace postrider::store {
namespace {

/// The pool grows when its callers have together waited this long within `wait_window`.
constexpr milliseconds wait_before_growth{50};
constexpr milliseconds wait_window{1000};
constexpr milliseconds waiter_tick{25};
constexpr milliseconds overdue_after{1000};
/// How long a caller waits before another pool of its server must close its last connection.
constexpr milliseconds wait_for_turn{2000};
/// A connection counts as idle if it was used for a smaller share of the time. The share is below
/// that at which the pool grows, so that a steady load does not open and close connections.
constexpr int idle_percent = 2;
/// The pause between attempts while there is no connection. Callers add their own backoff.
constexpr milliseconds reconnect_pause{100};
constexpr milliseconds first_growth_pause{2000};
constexpr milliseconds longest_growth_pause{30'000};
/// For a connection that nobody depends on. A full pooler lets new clients wait without a word.
constexpr milliseconds optional_connect_timeout{4000};
/// How many new connections in a row must miss the known server before the pool leaves it.
constexpr int misses_before_leaving = 4;
constexpr std::size_t max_reported = 16;
/// Every connection can cache what this many stores need.
constexpr std::size_t max_stores_without_homes = 16;
constexpr milliseconds wait_for_home{250};
/// Hundreds of waiters wake less often, or they would leave no time to those they wait for.
constexpr milliseconds tick_per_waiter{5};

bool is_background(const LinkRequest& request) {
  return request.tables != 0 && !request.delivers && request.loan == Loan::ordinary;
}

Instant pool_time() {
  return system_clock().steady();
}

Error all_in_use() {
  return {ErrorCode::timeout, Disposition::retry,
          "no connection to the database became available in time. Check the server, look for slow "
          "statements, or raise pool.max_connections.",
          "pool", ""};
}

Error reached_only_replica() {
  return {ErrorCode::primary_not_writable, Disposition::retry,
          "new connections reach only a read-only server. Point the store's URL at the primary.",
          "pool", ""};
}

Error server_is_crowded() {
  return {ErrorCode::limit_exceeded, Disposition::retry,
          "the server has few connections left, so the pool does not grow. Raise the limit of "
          "the server, the database or the user, or use a pooler.",
          "pool", ""};
}

Error out_of_descriptors() {
  return {ErrorCode::unavailable, Disposition::retry,
          "cannot keep another connection to the database. Raise the limit on open files.", "pool",
          ""};
}

}  // namespace

void LinkPool::Entry::cut() noexcept {
  ::shutdown(socket.get(), SHUT_RDWR);
  is_retired = true;
}

Result<Link*> LinkPool::borrow(const LinkRequest& request, const OpenLink& open,
                               Deadline deadline) {
  const auto now = pool_time();
  Waiter waiter{request, now, now + std::min(overdue_after, deadline.remaining() / 4)};
  waiter.for_budget = {this, now + std::min(wait_for_turn, deadline.remaining() / 4),
                       &waiter.answered};
  while (const auto until = await_turn(waiter, deadline)) {
    const auto begun_at = pool_time();
    end_opening(waiter, connect(open, true, *until), begun_at);
  }
  return std::move(*waiter.answer);
}

std::optional<Deadline> LinkPool::await_turn(Waiter& waiter, Deadline deadline) {
  if (waiter.answer) return std::nullopt;
  const MutexLock lock(mutex_);
  const auto loan = waiter.request.loan;
  if (loan == Loan::listener && refusal_ && pool_time() < failed_at_ + growth_pause_)
    waiter.answer.emplace(*refusal_);
  const auto is_behind = [](const Waiter* other) { return other->request.loan == Loan::ordinary; };
  const auto place = waiters_.insert(
      loan == Loan::ordinary ? waiters_.end() : std::ranges::find_if(waiters_, is_behind), &waiter);
  waiter.home = home_of(waiter.request);
  // A call that began too late would time out, and close a connection that many stores rely on.
  const auto patience = has_homes_ ? Deadline::after(deadline.remaining() * 2 / 3) : deadline;
  for (serve_waiters(); !waiter.answer && !is_admitted(waiter, pool_time()); serve_waiters()) {
    if (waiter.answer || patience.passed()) break;
    const auto before = pool_time();
    const auto crowd = serves_many_stores() ? std::ssize(waiters_) : 0;
    const auto tick =
        budget_->is_behind(waiter.for_budget)
            ? overdue_after
            : std::clamp<milliseconds>(crowd * tick_per_waiter, waiter_tick, overdue_after);
    waiter.answered.wait_for(mutex_, std::min(tick, patience.remaining()));
    const auto now = pool_time();
    if (now > waited_since_ + wait_window) {
      waited_since_ = before;
      waited_ = {};
    }
    if (!exceeds_share(waiter.request)) waited_ += now - std::max(before, waited_since_);
    if (waiter.answer) break;
  }
  waiters_.erase(place);
  budget_->withdraw(waiter.for_budget);
  if (!waiter.answer && patience.passed()) waiter.answer.emplace(refusal_.value_or(all_in_use()));
  if (waiter.answer) return std::nullopt;
  ++opening_;
  if (loan == Loan::listener || shared() == 0) return deadline;
  // Some time is left for an existing connection.
  const auto half = deadline.remaining() / 2;
  const bool is_overdue = pool_time() >= waiter.overdue_at;
  return Deadline::after(is_overdue ? half : std::min(half, optional_connect_timeout));
}

void LinkPool::serve_waiters() {
  serve(/*lets_stores_move=*/false);
  if (has_homes_) serve(/*lets_stores_move=*/true);
}

/// Stores move in a second pass, to a connection for which none of its own stores is waiting.
void LinkPool::serve(bool lets_stores_move) {
  if (waiters_.empty() || idle_entry_for({}) == nullptr) return;
  const auto long_ago = pool_time() - wait_for_home;
  bool skips_background = is_background_full();
  bool serves_ordinary = leaves_reserve(Loan::ordinary);
  for (auto* const waiter : waiters_) {
    const auto& request = waiter->request;
    if (request.loan == Loan::ordinary && !serves_ordinary) break;
    if (skips_background && is_background(request)) continue;
    if (waiter->answer || request.loan == Loan::listener) continue;
    auto* entry = entry_of(waiter->home);
    if (entry == nullptr || entry->loan) {
      const bool is_soon_free = entry != nullptr && entry->since > long_ago;
      if (is_soon_free && (!lets_stores_move || waiter->since > long_ago)) continue;
      entry = idle_entry_for(request);
    }
    if (exceeds_share(request)) continue;
    lend(*entry, *waiter);
    if (idle_entry_for({}) == nullptr) return;
    skips_background = is_background_full();
    serves_ordinary = leaves_reserve(Loan::ordinary);
  }
}

void LinkPool::lend(Entry& entry, Waiter& waiter) {
  const auto& request = waiter.request;
  entry.loan = request.loan;
  entry.request = request;
  entry.since = pool_time();
  if (request.tables != 0 && entry.is_shared() && entry.stores.insert(request.tables).second) {
    entry.former_stores.erase(request.tables);
    std::size_t stores = 0;
    for (auto& other : entries_) {
      if (&other != &entry && other.stores.erase(request.tables) > 0)
        other.former_stores.insert(request.tables);
      stores += other.stores.size();
    }
    has_homes_ |= stores > max_stores_without_homes;
    for (auto* const other : waiters_) {
      if (other->request.tables == request.tables) other->home = home_of(request);
    }
  }
  entry.link->stores = entry.stores.size();
  entry.link->former_stores = has_homes_ ? entry.former_stores.size() : 0;
  waiter.answer.emplace(entry.link.get());
  waiter.answered.notify_one();
}

const Link* LinkPool::home_of(const LinkRequest& request) const {
  for (const auto& entry : entries_) {
    if (has_homes_ && entry.stores.contains(request.tables)) return entry.link.get();
  }
  return nullptr;
}

LinkPool::Entry* LinkPool::entry_of(const Link* link) {
  for (auto& entry : entries_) {
    if (entry.link.get() == link) return &entry;
  }
  return nullptr;
}

LinkPool::Entry* LinkPool::idle_entry_for(const LinkRequest& request) {
  Entry* found = nullptr;
  for (auto& entry : entries_) {
    if (entry.loan) continue;
    if (found == nullptr || (has_homes_ ? entry.stores.size() < found->stores.size()
                                        : entry.request.borrower == request.borrower))
      found = &entry;
  }
  return found;
}

bool LinkPool::may_open(const Waiter& waiter, Instant now) const {
  const auto loan = waiter.request.loan;
  const bool is_overdue = now >= waiter.overdue_at;
  const auto existing = shared();
  if (!is_overdue && now < failed_at_ + reconnect_pause) return false;
  if (loan == Loan::listener) return true;
  if (exceeds_share(waiter.request)) return false;
  const auto is_idle = [](const Entry& entry) { return !entry.loan; };
  if (has_homes_ && std::ranges::any_of(entries_, is_idle)) return false;
  if (loan != Loan::session) {
    if (existing + opening_ >= max_shared() || !leaves_reserve(loan)) return false;
  }
  if (is_overdue) return true;
  if (opening_ > 0) return false;
  return existing == 0 || (waited_ >= wait_before_growth && now >= failed_at_ + growth_pause_ &&
                           now <= waited_since_ + wait_window);
}

/// Ordinary calls leave one connection to the urgent ones, and two in a larger pool.
bool LinkPool::leaves_reserve(Loan loan) const {
  if (loan != Loan::ordinary) return true;
  const auto limit = max_shared();
  const auto lent = std::ranges::count_if(
      entries_, [](const Entry& entry) { return entry.loan == Loan::ordinary; });
  return static_cast<std::size_t>(lent) + (limit > 5 ? 2 : 1) < limit;
}

/// All duties of a store hang while its tables are locked. So together they get a second connection
/// only while most of the pool is free.
bool LinkPool::exceeds_share(const LinkRequest& request) const {
  if (!is_background(request)) return false;
  if (is_background_full()) return true;
  std::size_t lent = 0;
  bool has_one = false;
  for (const auto& entry : entries_) {
    if (entry.loan != Loan::ordinary) continue;
    ++lent;
    has_one |= is_background(entry.request) && entry.request.tables == request.tables;
  }
  return has_one && lent >= max_shared() / 4;
}

/// The background work of all stores leaves most connections to deliveries. Work that hangs does
/// not count, or it would stop that of the other stores.
bool LinkPool::is_background_full() const {
  if (!has_homes_) return false;
  const auto long_ago = pool_time() - wait_for_home;
  const auto running = std::ranges::count_if(entries_, [&](const Entry& entry) {
    return entry.loan && is_background(entry.request) && entry.since > long_ago;
  });
  return static_cast<std::size_t>(running) > options_.max_connections / 4;
}

std::size_t LinkPool::shared() const {
  return static_cast<std::size_t>(std::ranges::count_if(entries_, &Entry::is_shared));
}

std::size_t LinkPool::max_shared() const {
  // Many stores do fill the pool, so one place is kept for the connection that checks the server.
  const auto sessions = entries_.size() - shared() + (serves_many_stores() ? 1 : 0);
  return std::max(options_.max_connections, sessions + 2) - sessions;
}

void LinkPool::end_opening(Waiter& waiter, Result<std::unique_ptr<Link>> opened, Instant begun_at) {
  Descriptor socket(opened ? ::fcntl((*opened)->socket(), F_DUPFD_CLOEXEC, 3) : -1);
  const MutexLock lock(mutex_);
  const auto now = pool_time();
  const auto loan = waiter.request.loan;
  --opening_;
  waited_ = {};
  waited_since_ = now;
  for (auto* const other : waiters_)
    other->answered.notify_one();
  if (!socket) return fail(waiter, opened ? out_of_descriptors() : opened.error(), begun_at);

  const auto& server = (*opened)->server;
  // The pool has moved on while this connection was being opened.
  if (!server.is_replica && !server_.shares_commits_with(server)) return;
  const bool is_optional =
      (loan == Loan::ordinary || loan == Loan::urgent) && shared() > 0 && now < waiter.overdue_at;
  if (is_optional && server.is_crowded()) {
    warn(server_is_crowded());
    return pause_growth();
  }
  growth_pause_ = {};
  refusal_.reset();
  const bool is_lent = leaves_reserve(loan) && !exceeds_share(waiter.request);
  entries_.push_back(
      {std::move(opened).value(), std::move(socket), std::nullopt, waiter.request, now, now});
  if (is_lent) lend(entries_.back(), waiter);
}

void LinkPool::fail(Waiter& waiter, const Error& error, Instant begun_at) {
  if (waiter.request.loan == Loan::listener) {
    waiter.answer.emplace(error);
    if (!is_server_full(error)) return;
    refusal_ = error;
    warn(error);
    return pause_growth();
  }
  pause_growth();
  bool may_wait = shared() > 0;
  const bool is_pressing = waiter.request.loan != Loan::ordinary && begun_at >= waiter.overdue_at;
  waiter.overdue_at = pool_time() + overdue_after;
  if (is_server_full(error) && (!may_wait || is_pressing)) {
    refusal_ = error;
    for (auto& entry : entries_) {
      if (entry.loan != Loan::listener) continue;
      entry.cut();
      may_wait = true;
    }
  }
  if (may_wait) return warn(error);
  waiter.answer.emplace(error);
  // Those who waited for this attempt share its failure, unless it only had too little time.
  if (error.code == ErrorCode::timeout) return;
  for (auto* const other : waiters_) {
    if (!other->answer && other->since <= begun_at) other->answer.emplace(error);
  }
}

void LinkPool::pause_growth() {
  failed_at_ = pool_time();
  growth_pause_ = std::clamp(2 * growth_pause_, first_growth_pause, longest_growth_pause);
}

void LinkPool::warn(const Error& error) {
  if (std::exchange(warned_of_, error.code) != error.code && report_.warnings.size() < max_reported)
    report_.warnings.push_back(error);
}

/// A balancer, or a name with several addresses, leads to several servers by turns. The pool stays
/// with the known one for as long as the URL still leads there.
Result<std::unique_ptr<Link>> LinkPool::connect(const OpenLink& open, bool prefers_node,
                                                Deadline deadline) {
  std::size_t host = 0;
  {
    const MutexLock lock(mutex_);
    host = host_;
  }
  const auto at_first = deadline.remaining();
  for (int tries = 1;; ++tries) {
    const auto begun_at = pool_time();
    auto opened = open(host, deadline);
    const MutexLock lock(mutex_);
    if (!opened) budget_->on_failed(opened.error(), pool_time());
    if (!opened) return opened;
    const auto& server = (*opened)->server;
    budget_->on_connected(server, pool_time());
    const bool fits = prefers_node ? server_.is(server) : server_.shares_commits_with(server);
    const bool may_retry = tries < misses_before_leaving && deadline.remaining() > at_first * 2 / 3;
    // A connection that was opened meanwhile may have seen a later state of the address.
    if (!fits && may_retry && (is_connected() || checked_at_ > begun_at)) continue;
    if (server.is_replica && !server_.is(server) && is_connected()) return reached_only_replica();
    host_ = (*opened)->host;
    follow(server);
    return opened;
  }
}

bool LinkPool::is_connected() const {
  for (const auto& entry : entries_) {
    pollfd ended{entry.socket.get(), os::peer_closed_events(), 0};
    if (server_.is(entry.link->server) && ::poll(&ended, 1, 0) == 0) return true;
  }
  return false;
}

void LinkPool::follow(const ServerFacts& server) {
  checked_at_ = pool_time();
  if (!server.is_crowded()) warned_of_.reset();
  auto change = server_.reach(server, is_connected(), system_clock().wall());
  if (change && report_.changes.size() < max_reported)
    report_.changes.push_back(std::move(*change));
  if (server.is_replica) return;
  for (auto& entry : entries_) {
    const auto& theirs = entry.link->server;
    if (theirs.is_replica && !server_.is(theirs) && entry.is_shared()) {
      entry.is_retired = true;  // It may finish reading.
    } else if (!server_.shares_commits_with(theirs)) {
      entry.cut();
    }
  }
  entries_.remove_if([](const Entry& entry) { return entry.is_retired && !entry.loan; });
}

void LinkPool::give_back(const Link& link) noexcept {
  const MutexLock lock(mutex_);
  const auto entry =
      std::ranges::find(entries_, &link, [](const Entry& each) { return each.link.get(); });
  const auto now = pool_time();
  entry->used += now - std::exchange(entry->since, now);
  entry->loan.reset();
  if (entry->is_retired || shared() > max_shared()) entries_.erase(entry);
  serve_waiters();
}

void LinkPool::close(const Link& link, bool doubts_host) noexcept {
  const MutexLock lock(mutex_);
  const auto recently = pool_time() - wait_window;
  entries_.remove_if([&](const Entry& entry) {
    return entry.link.get() == &link || (doubts_host && !entry.loan && entry.since < recently);
  });
  if (!waiters_.empty()) waiters_.front()->answered.notify_one();
}

void LinkPool::close_unused(Instant now) {
  entries_.remove_if([](Entry& entry) { return !entry.loan && entry.link->is_closed_by_server(); });
  // The youngest go first, because the oldest has prepared the most statements.
  for (auto entry = entries_.end(); entry != entries_.begin();) {
    --entry;
    if (entry->loan || now < entry->measured_since + options_.idle_timeout) continue;
    const auto measured = now - std::exchange(entry->measured_since, now);
    const bool is_idle = std::exchange(entry->used, {}) * 100 < measured * idle_percent;
    // One that is lent may stay so for long, and then does not count.
    const auto is_available = [&](const Entry& other) {
      return other.is_shared() && (!other.loan || now < other.since + overdue_after);
    };
    if (is_idle && std::ranges::count_if(entries_, is_available) > 1) entry = entries_.erase(entry);
  }
}

void LinkPool::maintain(PoolReport& report) {
  bool is_check_due = false;
  {
    const MutexLock lock(mutex_);
    const auto now = pool_time();
    close_unused(now);
    const auto interval = options_.server_check_interval;
    is_check_due = !entries_.empty() && interval.count() > 0 && now >= checked_at_ + interval &&
                   budget_->begin_check();
    if (is_check_due) checked_at_ = now;
  }
  std::optional<Error> failure;
  if (is_check_due) {
    const auto reached = connect(probe_, false, Deadline::after(optional_connect_timeout));
    if (!reached) failure = reached.error();
  }
  const MutexLock lock(mutex_);
  if (is_check_due) budget_->end_check();
  if (failure) warn(*failure);
  const auto own = std::exchange(report_, {});
  report.changes.insert(report.changes.end(), own.changes.begin(), own.changes.end());
  report.warnings.insert(report.warnings.end(), own.warnings.begin(), own.warnings.end());
}

}  // namespace postrider::store
