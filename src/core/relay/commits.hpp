#pragma once
/// \file
/// The results that are not durable yet: those that the store has been given, and those that the
/// next call of `Store::settle` will commit.
///
/// Invariant: every change is fenced by a lease, and is dropped with it. A commit is repeated until
/// it is answered or given up, and nothing is committed behind one that was given up. What follows
/// from a result, such as its log line, waits for its commit.

#include <cstddef>
#include <optional>
#include <string>
#include <unordered_set>
#include <vector>

#include "core/relay/open_deliveries.hpp"
#include "core/relay/open_events.hpp"
#include "core/relay/relay_leases.hpp"
#include "core/relay/settle_trouble.hpp"

namespace postrider::core {

class Commits {
 public:
  Commits(RelayPass& pass, const RelayLeases& leases, OpenDeliveries& deliveries, Reading& reading,
          DuePlan& due)
      : pass_(pass), leases_(leases), deliveries_(deliveries), reading_(reading), due_(due) {}

  [[nodiscard]] SettleDraft& next() { return next_; }
  [[nodiscard]] const SettleDraft& next() const { return next_; }
  /// Tells whether the store has been given a commit that is not answered, or has to be repeated.
  [[nodiscard]] bool is_open() const { return open_.has_value(); }
  /// Tells whether the next commit has so many rows that further events have to wait for a later
  /// one. It holds locks while it inserts them, on SQLite that of all writers.
  [[nodiscard]] bool is_full() const;
  [[nodiscard]] const SettleTrouble& trouble() const { return trouble_; }

  // These look at both commits.
  [[nodiscard]] bool empty() const { return next_.empty() && !open_; }
  [[nodiscard]] std::size_t size() const { return next_.size() + (open_ ? open_->size() : 0); }
  /// Tells whether sending has to wait, because a crash would repeat too much.
  [[nodiscard]] bool is_backed_up() const;
  [[nodiscard]] bool stops(const std::string& route) const;
  [[nodiscard]] bool throttles(const std::string& route) const;
  [[nodiscard]] bool releases_held() const;
  [[nodiscard]] std::unordered_set<Seq> events() const;
  [[nodiscard]] bool is_storing_suspicion() const { return open_ && !open_->suspicions.empty(); }

  void on_begin();
  /// Call this whenever results may have been added.
  void start_delay();
  /// Returns when the results have waited long enough for more.
  [[nodiscard]] std::optional<Instant> due_at() const;
  /// Tells whether a commit that has failed is waiting to be repeated.
  [[nodiscard]] bool is_backing_off() const;
  [[nodiscard]] bool is_position_overdue() const { return pass_.now() >= position_overdue_at_; }

  /// Repeats the open commit, or begins the next one.
  void ask(const OpenEvents& events);
  /// Stores the read position if it has moved, but only once a second unless the pass is ending.
  bool ask_for_position(bool is_ending);

  /// Returns what was committed. `has_backlog` tells whether more work waits to be read.
  SettleDraft on_committed(bool has_backlog);
  /// A lease was lost, so nothing was applied. The results become part of the next commit.
  void on_fenced();
  /// Returns whether the commit will be repeated.
  bool on_failure(const Error& error);
  void on_standing_by() { trouble_.on_standing_by(); }
  void drop(Partition lease);
  void clear();

 private:
  template <class Test>
  [[nodiscard]] bool either(Test test) const {
    return test(next_) || (open_ && test(*open_));
  }
  [[nodiscard]] SettleDraft take_overtakers(const OpenEvents& events);
  void call_store();
  [[nodiscard]] SettleDraft take_answered();
  void release(const std::vector<SettleDraft::SettledEvent>& events,
               const std::vector<SettleDraft::LaneRow>& rows);

  RelayPass& pass_;
  const RelayLeases& leases_;
  OpenDeliveries& deliveries_;
  Reading& reading_;
  DuePlan& due_;

  SettleDraft next_;
  std::optional<SettleDraft> open_;
  std::optional<Instant> first_result_at_;
  SettleTrouble trouble_;
  std::optional<Instant> position_stored_at_;
  Instant position_overdue_at_{};
};

}  // namespace postrider::core
