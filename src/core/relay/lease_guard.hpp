#pragma once
/// \file
/// Decides when a relay's leases are renewed on a second connection, and when they are given up.
///
/// The core renews between its other store calls, so a slow call or the backoff after a failed one
/// would cost the leases, and the next owner would count a crash.
///
///   idle ──(the core's renewal is late)──▶ guarding ──(the core has renewed)──▶ idle
///
/// A relay whose calls of one kind have failed for `limit` hands its partitions over, because
/// another one may do better. If it cannot even do that, the guard lets them expire.

#include <optional>

#include <postrider/clock.hpp>
#include <postrider/notice.hpp>
#include <postrider/relay_values.hpp>

#include "core/relay/relay_steps.hpp"

namespace postrider::core {

class LeaseGuard {
 public:
  explicit LeaseGuard(const RelayOptions& options);

  void on_call(StoreCall call, Instant now) noexcept;
  void on_answer() noexcept;
  /// Takes the place of `on_answer` for a lease call.
  void on_leased(bool holds_partitions) noexcept;
  void on_failure(Instant now) noexcept;

  /// Returns when the second connection should renew next, if at all.
  [[nodiscard]] std::optional<Instant> renew_at() const noexcept;
  /// The second connection renews now. Returns a warning when a slow call has begun to need that.
  [[nodiscard]] std::optional<Notice> on_renewing(Instant now);

  [[nodiscard]] bool should_hand_over() const noexcept;
  void on_handed_over() noexcept;

 private:
  struct Trouble {
    StoreCall call = StoreCall::none;  // the last one that failed
    Instant since{};
    Instant last_failure{};
  };

  milliseconds renewal_;
  milliseconds store_timeout_;
  milliseconds limit_;
  StoreCall call_ = StoreCall::none;
  Instant called_at_{};
  Instant renewed_at_{};
  std::optional<Trouble> trouble_;
  bool holds_partitions_ = false;
  bool guarding_ = false;
};

}  // namespace postrider::core
