#pragma once
/// \file
/// Holds back a read mark that has hardly moved.
///
/// Storing a mark rewrites every partition row of its relay, which costs more WAL than a few events
/// do. An older mark only makes the next owner pass over more routed events, and repeats none.
///
/// Thread safety: one thread at a time.

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/store_values.hpp>

#include "store/postgres/outbox/postgres_read_mark.hpp"

namespace postrider::store::postgres {

class MarkDelay {
 public:
  /// Keeps `request` for later if it stores nothing but a mark just ahead of a recently stored one.
  [[nodiscard]] bool hold(const SettleRequest& request) {
    if (!request.mark) return false;
    held_.reset();
    if (request.now || due_.passed() || request.leases != leases_) return false;
    auto rest = request;
    rest.mark.reset();
    const auto columns = mark_columns(*request.mark);
    if (!rest.empty() || !columns || columns->server_identity != stored_.server_identity)
      return false;
    const auto lead = columns->position - stored_.position;
    if (lead >= 0 && lead < longest_lead) held_ = request;
    return held_.has_value();
  }

  void on_stored(const SettleRequest& request) {
    if (!request.mark) return;
    stored_ = mark_columns(*request.mark).value();
    leases_ = request.leases;
    due_ = Deadline::after(longest_delay);
  }

  [[nodiscard]] bool is_due() const { return due_.passed(); }

  /// Returns the request that is held, and lets the next mark pass.
  std::optional<SettleRequest> take() {
    leases_.clear();
    return std::exchange(held_, std::nullopt);
  }

 private:
  static constexpr milliseconds longest_delay{10'000};
  static constexpr std::int64_t longest_lead = 1000;  // One claim passes over that many events.

  MarkColumns stored_;
  std::vector<Lease> leases_;
  Deadline due_ = Deadline::after(milliseconds::zero());
  std::optional<SettleRequest> held_;
};

}  // namespace postrider::store::postgres
