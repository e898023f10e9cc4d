#pragma once
/// \file
/// Keeps credentials, and replaces them in the background before they expire.

#include <algorithm>
#include <chrono>
#include <functional>
#include <optional>
#include <utility>

#include <postrider/clock.hpp>
#include <postrider/result.hpp>

#include "base/detached_call.hpp"

namespace postrider::broker {

/// `Credentials` has a field `std::optional<Timestamp> expires_at`.
/// Thread safety: one thread at a time.
template <class Credentials>
class CredentialCache {
 public:
  /// It is called on a thread that may outlive the cache, so it must own everything that it uses.
  using Fetch = std::function<Result<Credentials>()>;

  /// `clock` is borrowed.
  CredentialCache(Fetch fetch, const Clock& clock) : fetch_(std::move(fetch)), clock_(&clock) {}

  /// Makes sure that `current` is usable, and starts or finishes a refresh that is due. A failed
  /// refresh is no error while the old credentials are valid.
  ///
  /// Blocking: only without usable credentials, and then until `deadline`.
  Result<void> update(Deadline deadline) {
    const bool usable = is_usable();
    if (usable && clock_->wall() < refresh_at_) return {};
    auto fetched = fetching_.await(fetch_, usable ? Deadline::after(milliseconds(0)) : deadline);
    if (fetched && fetched->ok()) {
      current_ = std::move(*fetched).value();
      was_refused_ = false;
      refresh_at_ = refresh_time(*current_, clock_->wall());
      // A refresh that ended before a long idle time has brought credentials that are old by now.
      if (std::exchange(is_refreshing_, false) && !is_usable()) return update(deadline);
      return {};
    }
    is_refreshing_ = !fetched;
    if (fetched) refresh_at_ = clock_->wall() + retry_interval;
    if (usable) return {};
    if (fetched) return fetched->error();
    return Error{ErrorCode::timeout, Disposition::retry,
                 "No credentials arrived in time. Check the endpoint that issues them.",
                 "credentials", ""};
  }

  /// Requires: an `update` has succeeded.
  [[nodiscard]] const Credentials& current() const { return current_.value(); }

  /// Makes the next `update` wait for new credentials, because the current ones were refused.
  void invalidate() noexcept { was_refused_ = true; }

 private:
  /// Credentials without an expiry are read again after this time, because files get rotated.
  static constexpr milliseconds reread_interval = std::chrono::minutes(1);
  static constexpr milliseconds refresh_lead = std::chrono::minutes(5);
  static constexpr milliseconds retry_interval = std::chrono::seconds(10);

  static Timestamp refresh_time(const Credentials& credentials, Timestamp now) {
    if (!credentials.expires_at) return now + reread_interval;
    const auto lifetime = std::chrono::floor<milliseconds>(*credentials.expires_at - now);
    return now + std::max(lifetime - refresh_lead, lifetime / 2);
  }

  [[nodiscard]] bool is_usable() const {
    return current_ && !was_refused_ &&
           (!current_->expires_at || clock_->wall() < *current_->expires_at);
  }

  Fetch fetch_;
  const Clock* clock_;
  DetachedCall<Result<Credentials>> fetching_;
  std::optional<Credentials> current_;
  Timestamp refresh_at_;
  bool is_refreshing_ = false;  ///< An earlier `update` has left a fetch running.
  bool was_refused_ = false;
};

}  // namespace postrider::broker
