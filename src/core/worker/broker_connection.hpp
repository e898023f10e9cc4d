#pragma once
/// \file
/// A worker's connection to the broker from which it gets tickets.
///
///   closed ─▶ opening ─▶ open ─▶ cancelled (no more tickets) ─▶ ended
///     ▲──────────┴────────┴──────────┘ a failure, and then a backoff
///
/// Invariant: only a connected broker is asked to acknowledge, cancel or close, and nothing is
/// asked after the end. Each outage is logged once.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "core/failure/backoff.hpp"
#include "core/worker/current_step.hpp"

namespace postrider::core {

class BrokerConnection {
 public:
  /// Ownership: `step` and `random` are borrowed.
  BrokerConnection(CurrentStep& step, Random& random)
      : step_(step), backoff_(min_backoff, max_backoff, random) {}

  /// Without this call, the worker has no broker.
  void enable() { state_ = State::closed; }
  [[nodiscard]] Instant opens_at() const {
    return state_ == State::closed ? retry_at_ : Instant::max();
  }
  void open(std::size_t slots);
  void on_opened();
  /// Returns true if the error has to end the worker.
  [[nodiscard]] bool on_failure(const Error& error);
  [[nodiscard]] bool is_open() const { return state_ == State::open; }

  void acknowledge(std::vector<TicketTag>&& tags);
  void cancel();
  void close();

 private:
  enum class State : std::uint8_t { none, closed, opening, open, cancelled, ended };

  static constexpr milliseconds min_backoff{100};
  static constexpr milliseconds max_backoff{10'000};
  // A connection that stood for so long was a good one: the next failure is the first in a row.
  static constexpr milliseconds steady_time{10'000};
  // Beyond those that may run, so that a slot which becomes free need not wait for the broker. Each
  // of them is kept from other workers meanwhile, so they are few, and none with few slots.
  static constexpr std::size_t slots_per_spare_ticket = 4;
  static constexpr std::size_t max_spare_tickets = 16;

  [[nodiscard]] bool is_connected() const { return is_open() || state_ == State::cancelled; }

  CurrentStep& step_;
  State state_ = State::none;
  Backoff backoff_;
  Instant retry_at_{};
  std::optional<Instant> opened_at_;  // the last time
  bool fails_ = false;
};

}  // namespace postrider::core
