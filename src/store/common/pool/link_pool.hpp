#pragma once
/// \file
/// The connections of a process to one URL.
///
/// The pool grows only when its callers have waited for a while, so duties that merely coincide
/// share one connection. A caller opens the new connection itself. If that fails, it goes on
/// waiting for the existing ones.
///
/// Every new connection shows where the URL leads now. If that is another server, the sockets of
/// all others are shut down, and their users see an ordinary lost connection.
///
/// A server caches plans and tables for each connection. Among many stores, each therefore has a
/// home connection, and moves only when it has waited for that one for too long.
///
/// Thread safety: any thread.

#include <cstdint>
#include <list>
#include <memory>
#include <optional>
#include <set>

#include <postrider/connection_pool.hpp>

#include "base/descriptor.hpp"
#include "base/mutex.hpp"
#include "store/common/pool/known_server.hpp"
#include "store/common/pool/link.hpp"
#include "store/common/pool/server_budget.hpp"

namespace postrider::store {

/// What a connection is lent for.
enum class Loan : std::uint8_t {
  ordinary,  ///< a statement or a transaction
  urgent,    ///< the same inside an `UrgentScope`
  session,   ///< until it is closed
  listener,  ///< the same, but it gives way to all others when the server is full
};

struct LinkRequest {
  Loan loan = Loan::ordinary;
  std::uint64_t borrower = 0;  ///< It gets its previous connection again if that is free.
  std::size_t tables = 0;      ///< Which of many stores asks, or 0 if there is only one.
  bool delivers = false;       ///< It is the relay itself, and not its background work.
};

class LinkPool final : private ServerBudget::Pool {
 public:
  /// `probe` opens the connections that check the server.
  LinkPool(const PoolOptions& options, OpenLink probe, const std::string& url = {});
  ~LinkPool() override;
  LinkPool(const LinkPool&) = delete;
  LinkPool& operator=(const LinkPool&) = delete;

  /// Ownership: the pool owns the result. End the loan with `give_back` or `close`.
  /// Errors: those of `open`, or `timeout` if all connections stayed in use.
  [[nodiscard]] Result<Link*> borrow(const LinkRequest& request, const OpenLink& open,
                                     Deadline deadline);
  void give_back(const Link& link) noexcept;
  /// If its host may be dead, idle connections are closed too, as each would cost a timeout.
  void close(const Link& link, bool doubts_host) noexcept;
  /// See `postrider::maintain`.
  void maintain(PoolReport& report);
  [[nodiscard]] bool serves_many_stores() const noexcept { return options_.serves_many_stores; }
  /// See `ServerBudget::can_spare_listeners`.
  [[nodiscard]] bool can_spare_listener() const;

 private:
  using Duration = Instant::duration;

  struct Entry {
    std::unique_ptr<Link> link;
    /// A duplicate, because a client library may close its own while another thread shuts it down.
    Descriptor socket;
    std::optional<Loan> loan;
    LinkRequest request;  ///< the last one that it has served
    Instant since;        ///< when it was lent or given back
    Instant measured_since;
    Duration used{};  ///< since `measured_since`
    bool is_retired = false;
    std::set<std::size_t> stores = {};  ///< whose home it is
    std::set<std::size_t> former_stores = {};
    Instant opened_at = since;

    [[nodiscard]] bool is_shared() const { return loan != Loan::session && loan != Loan::listener; }
    [[nodiscard]] ServerBudget::Offer offer(Instant now) const;
    void cut() noexcept;
  };

  struct Waiter {
    LinkRequest request;
    Instant since;
    /// From then on it opens a connection despite the reasons for keeping the pool small.
    Instant overdue_at;
    std::optional<Result<Link*>> answer = {};
    Condition answered = {};
    const Link* home = nullptr;  ///< It may be closed, so it is only compared.
    ServerBudget::Request for_budget = {};
  };

  /// Returns the deadline for opening a connection, or nothing once `waiter` has its answer.
  std::optional<Deadline> await_turn(Waiter& waiter, Deadline deadline);
  void end_opening(Waiter& waiter, Result<std::unique_ptr<Link>> opened, Instant begun_at);
  Result<std::unique_ptr<Link>> connect(const OpenLink& open, bool prefers_node, Deadline deadline);

  void serve_waiters() POSTRIDER_REQUIRES(mutex_);
  void serve(bool lets_stores_move) POSTRIDER_REQUIRES(mutex_);
  void lend(Entry& entry, Waiter& waiter) POSTRIDER_REQUIRES(mutex_);
  [[nodiscard]] const Link* home_of(const LinkRequest& request) const POSTRIDER_REQUIRES(mutex_);
  [[nodiscard]] bool is_background_full() const POSTRIDER_REQUIRES(mutex_);
  [[nodiscard]] Entry* entry_of(const Link* link) POSTRIDER_REQUIRES(mutex_);
  [[nodiscard]] Entry* idle_entry_for(const LinkRequest& request) POSTRIDER_REQUIRES(mutex_);
  [[nodiscard]] bool may_open(const Waiter& waiter, Instant now) const POSTRIDER_REQUIRES(mutex_);
  [[nodiscard]] bool leaves_reserve(Loan loan) const POSTRIDER_REQUIRES(mutex_);
  [[nodiscard]] bool exceeds_share(const LinkRequest& request) const POSTRIDER_REQUIRES(mutex_);
  [[nodiscard]] std::size_t shared() const POSTRIDER_REQUIRES(mutex_);
  [[nodiscard]] std::size_t max_shared() const POSTRIDER_REQUIRES(mutex_);
  [[nodiscard]] bool is_connected() const POSTRIDER_REQUIRES(mutex_);
  void follow(const ServerFacts& server) POSTRIDER_REQUIRES(mutex_);
  void fail(Waiter& waiter, const Error& error, Instant begun_at) POSTRIDER_REQUIRES(mutex_);
  void pause_growth() POSTRIDER_REQUIRES(mutex_);
  void warn(const Error& error) POSTRIDER_REQUIRES(mutex_);
  void close_unused(Instant now) POSTRIDER_REQUIRES(mutex_);

  // --- link_pool_budget.cpp
  [[nodiscard]] bool is_admitted(Waiter& waiter, Instant now) POSTRIDER_REQUIRES(mutex_);
  [[nodiscard]] const Entry* offered_entry(Instant now) const POSTRIDER_REQUIRES(mutex_);
  [[nodiscard]] ServerBudget::Usage usage(Instant now) const override POSTRIDER_REQUIRES(mutex_);
  void give_way(Instant now) override POSTRIDER_REQUIRES(mutex_);

  const PoolOptions options_;
  const OpenLink probe_;
  const std::shared_ptr<ServerBudget> budget_;
  Mutex& mutex_ = budget_->mutex;
  std::list<Entry> entries_ POSTRIDER_GUARDED_BY(mutex_);
  std::list<Waiter*> waiters_ POSTRIDER_GUARDED_BY(mutex_);  ///< Ordinary ones are last.
  bool has_homes_ POSTRIDER_GUARDED_BY(mutex_) = false;  ///< Stores wait for their own connection.
  std::size_t opening_ POSTRIDER_GUARDED_BY(mutex_) = 0;
  Duration waited_ POSTRIDER_GUARDED_BY(mutex_){};
  Instant waited_since_ POSTRIDER_GUARDED_BY(mutex_);
  Instant failed_at_ POSTRIDER_GUARDED_BY(mutex_);
  milliseconds growth_pause_ POSTRIDER_GUARDED_BY(mutex_){0};
  /// The last refusal by a full server of a caller that could not do without a new connection.
  std::optional<Error> refusal_ POSTRIDER_GUARDED_BY(mutex_);
  KnownServer server_ POSTRIDER_GUARDED_BY(mutex_);
  std::size_t host_ POSTRIDER_GUARDED_BY(mutex_) = 0;
  Instant checked_at_ POSTRIDER_GUARDED_BY(mutex_);
  std::optional<ErrorCode> warned_of_ POSTRIDER_GUARDED_BY(mutex_);
  PoolReport report_ POSTRIDER_GUARDED_BY(mutex_);
};

}  // namespace postrider::store
