#pragma once
/// \file
/// Due rows of jobs in the order in which they are taken, read page by page, and the rules that may
/// hold one back: serial keys, paused queues, rate limits.
///
/// The caller holds the lock of takes, so nobody else dispatches a job or uses a token.

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/result.hpp>

#include "store/common/finders/serial_backlog.hpp"
#include "store/common/finders/turn_finder.hpp"
#include "store/common/token_bucket.hpp"
#include "store/sql/factories.hpp"
#include "store/sql/rows.hpp"

namespace postrider::store::jobs {

/// A row that may be dispatched, before it is read whole.
struct DueJob {
  std::string id;
  std::string available_at;  ///< as the database writes it, to go on behind it
  std::optional<Timestamp> due_since;
  std::string queue;
  std::optional<std::string> serial_key;
  std::int64_t serial_limit = 0;
  milliseconds timeout{0};
};

/// A backlog that fetches skip, up to and including the job `last`.
struct SkippedPart {
  SerialBacklog backlog;
  DueJob last;
};
struct SkippedJobs : SkippedPart {
  std::optional<SkippedPart> reread;  ///< replaces the backlog when it is complete
  bool is_unfinished = false;         ///< the last fetch stopped before the backlog's end
};
using SkippedRanges = std::map<DueRangeId, SkippedJobs>;

/// What a fetch uses and updates of its store's memory.
struct FetchHints {
  SkippedRanges& skipped;
  TurnFinder& turns;
  bool has_late_options = false;  ///< Without their columns, keys do not take turns.
};

/// Why a fetch goes on to the next job.
enum class Passed : std::uint8_t {
  gone,     ///< the job has left the range
  blocked,  ///< it waits behind its serial key
  held,     ///< its queue is paused or has no tokens
};

/// One range of an index: a priority of a queue, or a broker route.
class DueRange {
 public:
  struct Place {
    std::string_view due;       ///< statement for a page
    std::string_view next_due;  ///< statement for the first delayed row
    std::string queue;          ///< of the first kind
    int priority = 0;
    std::string route;  ///< of the second
  };
  /// `wanted` rows are probably enough; more are read when they are not.
  DueRange(Connection& connection, Place place, Timestamp now, std::size_t wanted,
           FetchHints hints);

  /// The next row, or null at the end: first those whose key's turn it is, and then the others by
  /// due time. Valid until `pop`.
  Result<const DueJob*> front();
  void pop(Passed passed);
  /// When the first of the rows that are not due yet will be; nothing when there is none.
  Result<std::optional<Timestamp>> next_due();
  [[nodiscard]] int priority() const noexcept { return place_.priority; }
  /// Whether it has read only a part of a long backlog, so that the next fetch gets further.
  [[nodiscard]] bool has_read_on() const noexcept { return has_read_on_; }

 private:
  Result<void> refresh_backlog();
  Result<bool> reread_backlog(SkippedPart& reread);
  Result<void> choose_turns();
  Result<const DueJob*> oldest();
  void pop_oldest(Passed passed);
  Result<void> read_page();
  [[nodiscard]] AnyQuery page_after(const DueJob& job, std::int64_t size) const;
  Result<void> read_backlog_fronts();
  [[nodiscard]] bool was_skipped(const Query& row, const DueJob& job) const;
  void bind_place(Query& row) const;

  Connection& connection_;
  Place place_;
  Timestamp now_;
  std::size_t wanted_;
  FetchHints hints_;
  bool has_chosen_ = false;
  std::deque<DueJob> in_turn_;
  std::set<std::string> gone_;  ///< the ids of those in turn that have left the range
  std::size_t page_size_;
  std::vector<DueJob> page_;
  std::size_t position_ = 0;
  bool last_page_ = false;
  SkippedJobs* skipped_;
  std::optional<DueJob> after_;  ///< where the next page starts; empty before the first page
  bool in_backlog_ = false;      ///< the page holds the first jobs of the skipped keys
  bool extends_backlog_ = true;  ///< every job so far has been added to the backlog or is gone
  std::int64_t read_of_backlog_ = 0;
  bool has_read_on_ = false;
};

/// The ranges of one queue: by priority, or merged by how long each row has waited.
class DueQueue {
 public:
  DueQueue(Connection& connection, std::string queue, milliseconds ageing, Timestamp now,
           std::size_t wanted, FetchHints hints);

  Result<const DueJob*> front();
  void pop(Passed passed);
  /// Requires: `front` has come to the end, or to a row that has to wait.
  Result<std::optional<Timestamp>> next_due();
  [[nodiscard]] bool has_read_on() const;

 private:
  /// Less is more urgent.
  struct Urgency {
    std::int64_t priority = 0;
    Timestamp due_since;
    std::string id;
    friend auto operator<=>(const Urgency&, const Urgency&) = default;
  };

  Result<bool> open_next_range();
  Result<void> open_all_ranges();
  Result<const DueJob*> front_by_priority();
  Result<const DueJob*> front_by_urgency();
  [[nodiscard]] Urgency urgency_of(const DueJob& job, int priority) const;

  Connection& connection_;
  std::string queue_;
  milliseconds ageing_;
  Timestamp now_;
  std::size_t wanted_;
  FetchHints hints_;
  std::vector<DueRange> ranges_;  ///< by priority
  std::size_t current_ = 0;       ///< that of the front
  bool all_open_ = false;
};

/// Which jobs of a serial key may run. Asks the database once per key.
///
/// Only the first `serial_limit` open rows of a key may: that keeps their order, and one that waits
/// for its retry in front.
class SerialKeys {
 public:
  explicit SerialKeys(Connection& connection) : connection_(connection) {}

  /// The slot for a job with a key; nothing when it has to wait.
  Result<std::optional<std::int64_t>> free_slot(const DueJob& job);
  void occupy(const DueJob& job, std::int64_t slot);

 private:
  struct Key {
    std::int64_t read = 0;           ///< as many of the first rows were asked for
    std::vector<std::string> first;  ///< their ids, in order
    std::set<std::int64_t> occupied;
  };
  Result<void> read(const DueJob& job, Key& key);

  Connection& connection_;
  std::map<std::pair<std::string, std::string>, Key> keys_;
};

/// What was said of queues: paused ones give nothing, others as fast as their limit.
class QueueRules {
 public:
  QueueRules(Connection& connection, Timestamp now) : connection_(connection), now_(now) {}

  Result<bool> is_paused(const std::string& queue);
  /// Takes a token. False: none is left.
  Result<bool> admit(const std::string& queue);
  /// Until the queue has a token again. Requires: `admit` has said false.
  [[nodiscard]] milliseconds next_token_in(const std::string& queue) const;
  /// Writes what is left of the tokens that were taken.
  Result<void> store();

 private:
  struct Rule {
    bool paused = false;
    std::optional<TokenBucket> bucket;
    bool changed = false;
  };
  Result<Rule*> rule_of(const std::string& queue);
  Result<Rule> read(const std::string& queue);

  Connection& connection_;
  Timestamp now_;
  std::map<std::string, Rule> rules_;
};

}  // namespace postrider::store::jobs
