#pragma once
/// \file
/// The failure rule for loops that write batches in transactions, where a batch succeeds or fails
/// as a whole.
///
///   an outage         wait, then probe with one item; nothing is ever set aside
///   an item's fault   halve the batch until the item fails alone, then set it aside
///   unclear           as an outage, but the next probe is another item; an item that keeps failing
///                     alone while others succeed is set aside
///
/// The batch then grows by a quarter after each success. As in the relay, `Circuit` decides when to
/// wait, `MessageBlame` weighs the evidence, and `judge` counts the attempts.

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/result.hpp>

#include "core/failure/circuit.hpp"
#include "core/failure/message_blame.hpp"

namespace postrider::core {

enum class FailureCause : std::uint8_t {
  outage,  ///< No item causes this: a full disk, a lock, a missing privilege, a commit in doubt.
  item,    ///< The database will never accept something in the batch.
  unclear  ///< A lost connection, a timeout or an unknown error, which an item can cause too.
};

[[nodiscard]] FailureCause failure_cause(const Error& error) noexcept;

/// An item that waits to be written.
struct BatchItem {
  std::string id;                 ///< It stays the same for as long as the item waits.
  std::string ordering_key = {};  ///< Items with one key keep their order. Empty means unordered.
  std::size_t bytes = 0;
};

struct BatchPolicy {
  std::size_t max_items = 200;
  /// Only a batch of one item can be larger.
  std::size_t max_bytes = std::size_t{8} << 20U;
  CircuitPolicy circuit = {milliseconds(100), milliseconds(10'000)};
  /// The waits between the attempts of an item that is blamed for unclear failures.
  std::vector<milliseconds> retry_delays = {milliseconds(1000), milliseconds(5000)};
};

/// The state of one loop. It is kept in memory only: after a crash, the search starts again.
class BatchIsolator {
 public:
  enum class Ruling : std::uint8_t {
    wait,      ///< Keep all items, and start no batch before `retry_at`.
    go_on,     ///< Keep all items, and choose the next batch at once.
    set_aside  ///< Store the batch's only item with the error where an operator sees it.
  };

  /// Ownership: `random` must outlive the isolator.
  BatchIsolator(BatchPolicy policy, Random& random);

  /// Returns the positions in `waiting` of the next batch, in ascending order. It is empty if
  /// nothing may be tried now. `waiting` is oldest first, and may be longer than a batch.
  [[nodiscard]] std::vector<std::size_t> choose(std::span<const BatchItem> waiting,
                                                Instant now) const;

  /// The items with these ids were written. They may be a part of the chosen batch.
  void on_success(std::span<const std::string> ids, Instant now);
  /// Nothing was written. `ids` is empty if the loop failed before it had a batch, or while it was
  /// setting an item aside.
  [[nodiscard]] Ruling on_failure(std::span<const std::string> ids, const Error& error,
                                  Instant now);
  /// The database has answered, and no item waits.
  void on_idle();

  /// Tells whether the loop is waiting for an outage to end.
  [[nodiscard]] bool paused() const noexcept { return circuit_.paused(); }
  /// The time of the next probe. It is in the past unless the loop is paused.
  [[nodiscard]] Instant retry_at() const noexcept {
    return paused() ? circuit_.probe_at() : Instant();
  }
  /// The number of items that a batch may have while the loop is not paused.
  [[nodiscard]] std::size_t limit() const noexcept { return limit_; }

 private:
  // An item that has failed alone for an unclear reason, in the terms of `MessageBlame`.
  struct Suspect {
    Event event;
    Delivery row;
    AttemptId last_attempt;
    Instant due;
  };

  [[nodiscard]] std::vector<std::size_t> choose_probe(std::span<const BatchItem> waiting,
                                                      Instant now) const;
  [[nodiscard]] Ruling on_unclear_failure(const std::string& id, const Error& error, Instant now);
  [[nodiscard]] Ruling set_aside(const std::string& id, Instant now);

  BatchPolicy policy_;
  Circuit circuit_;
  MessageBlame blame_;
  std::size_t limit_;
  std::map<std::string, Suspect> suspects_;
  std::uint64_t attempts_ = 0;
  bool others_fail_ = false;  // Something besides blamed items has failed since the last success.
};

}  // namespace postrider::core
