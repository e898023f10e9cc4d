#pragma once
/// \file
/// Which work a receiver starts next, how much it takes from its broker, and what it acknowledges.
///
/// Invariants: work of one ordering key runs one at a time, and delivered messages of a key in the
/// order of their delivery. A tag is acknowledged only after its work is done, and never after it
/// was revoked. Held messages stay within `prefetch` and `prefetch_bytes`.
///
/// Thread safety: one caller.

#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "core/failure/outage.hpp"
#include "core/receiver/arrival.hpp"
#include "core/receiver/read_ahead.hpp"

namespace postrider::core {

/// A stored message that may be due.
struct DueMessage {
  std::int64_t id = 0;
  std::string ordering_key;
  bool suspect = false;  ///< a process may have died of it, so it runs alone
};

/// A look for due messages. It also shows whether the database works.
struct Scan {
  static constexpr std::size_t limit = 256;

  std::string cursor = {};  ///< that of the previous scan
};

/// How scanning goes on.
struct ScanProgress {
  bool more = false;  ///< at once
  std::string cursor = {};
  bool reads_ahead = false;  ///< the store can answer a `Lookup`
};

/// What a piece of work means for the messages that wait.
struct Findings {
  bool processed = false;              ///< its message has had its effect
  std::vector<MessageTag> clear = {};  ///< the answer to a `Lookup`
};

struct Work {
  using Delivered = std::shared_ptr<const Arrival>;

  std::uint64_t number = 0;
  std::variant<Scan, DueMessage, Delivered, Lookup> subject;
  bool is_clear = false;  ///< see read_ahead.hpp
};

class ReceiverCore {
 public:
  /// Ownership: both must outlive it.
  ReceiverCore(const ReceiverOptions& options, Random& random)
      : options_(&options), database_(random) {}

  /// None before the database has answered, while it is down, and after `stop`.
  [[nodiscard]] Room room() const;
  /// With `store_only`, the work for it calls no handler, and does not wait for one.
  void deliver(Arrival arrival, bool store_only = false);
  /// These messages are another consumer's now. Those that run go on, but are not acknowledged.
  void revoke(std::span<const MessageTag> tags);
  void revoke_all();

  /// The next work, if any may begin. Requires: a handler's thread is free.
  [[nodiscard]] std::optional<Work> start(Instant now);
  /// The same for a thread that must not call a handler.
  [[nodiscard]] std::optional<Work> start_storing(Instant now);
  /// The work has committed, and has found `due`. True when this ends an outage of the database.
  bool finish(std::uint64_t number, const std::vector<DueMessage>& due, Instant now,
              const ScanProgress& progress = {}, const Findings& findings = {});
  /// The database failed; the work keeps its place. True when this begins an outage.
  bool fail(std::uint64_t number, Instant now);
  [[nodiscard]] std::vector<MessageTag> take_acknowledgements();
  /// True while acknowledging and fetching should wait, so that each serves a batch of messages.
  /// That is only so while all handlers are busy and have their next messages.
  [[nodiscard]] bool gathers_acknowledgements(Instant now) const;

  /// The broker waits to give messages to another consumer. No delivered message starts meanwhile.
  void begin_handover() { handing_over_ = true; }
  /// True once, when no delivered message runs any more.
  [[nodiscard]] bool finish_handover();

  void stop() { stopping_ = true; }
  [[nodiscard]] bool stopping() const { return stopping_; }
  [[nodiscard]] bool stopped() const { return stopping_ && running_ + storing_ == 0; }

  /// When `start` has to be asked again, if nothing else happens.
  [[nodiscard]] Instant next_look(Instant now) const;
  [[nodiscard]] const Outage& database() const { return database_; }

 private:
  struct Item {
    Work work;
    std::string key;
    bool alone = false;
    bool store_only = false;
    bool running = false;
    bool revoked = false;
    bool may_look_up = false;  ///< false once it has caused a lookup or has run

    /// Null unless it was delivered by the broker.
    [[nodiscard]] const IncomingMessage* message() const;
    [[nodiscard]] bool is_abandoned() const;
  };
  using Items = std::list<Item>;

  void plan_scan(Instant now);
  [[nodiscard]] bool may_use_database(std::size_t running, Instant now) const;
  [[nodiscard]] std::optional<Work> start_delivered(Items::iterator item, Instant now);
  [[nodiscard]] Work start_lookup(Items::iterator first, Instant now);
  [[nodiscard]] Work run(Item& item);
  void note_findings(const Work& work, const Findings& findings);
  void add_due(const std::vector<DueMessage>& due, Instant now);
  [[nodiscard]] Items::iterator end_run(std::uint64_t number);
  Items::iterator erase(Items::iterator item);
  template <class Predicate>
  void revoke_if(Predicate is_revoked);

  const ReceiverOptions* options_;
  Outage database_;
  Items items_;  // stored messages before delivered ones, as they are older
  std::set<std::string> running_keys_;
  std::set<std::int64_t> due_ids_;
  std::vector<MessageTag> acknowledgements_;
  Instant acknowledge_by_;
  ReadAhead read_ahead_;
  std::optional<Instant> scan_at_ = Instant();  // nothing while a scan is among the items
  std::uint64_t last_number_ = 0;
  std::string scan_cursor_;
  std::size_t running_ = 0;  // without those that are only stored
  std::size_t storing_ = 0;
  std::size_t held_ = 0;
  std::size_t held_bytes_ = 0;
  bool reads_ahead_ = false;
  bool running_alone_ = false;
  bool handing_over_ = false;
  bool stopping_ = false;
};

}  // namespace postrider::core
