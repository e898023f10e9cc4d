#pragma once
/// \file
/// Keeps credentials, and replaces them in the background before they expire.

#include <functional>
#include <optional>

#include "base/detached_call.hpp"
#include "broker/aws/aws_credentials.hpp"

namespace postrider::aws {

/// Thread safety: one thread at a time.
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
  Result<void> update(Deadline deadline);

  /// Requires: an `update` has succeeded.
  [[nodiscard]] const Credentials& current() const { return current_.value(); }

  /// Makes the next `update` wait for new credentials, because AWS has refused the current ones.
  void invalidate() noexcept { was_refused_ = true; }

 private:
  [[nodiscard]] bool is_usable() const;

  Fetch fetch_;
  const Clock* clock_;
  DetachedCall<Result<Credentials>> fetching_;
  std::optional<Credentials> current_;
  Timestamp refresh_at_;
  bool is_refreshing_ = false;  ///< An earlier `update` has left a fetch running.
  bool was_refused_ = false;
};

}  // namespace postrider::aws
