#pragma once
/// \file
/// Decides when 401 and 407 count as an outage.
///
/// Both are about the route's credentials. A single event can still draw a 401, for example when
/// the endpoint computes the signature of its payload wrongly. So they count as an outage only once
/// a second aggregate has drawn them, which also gives the relay something to probe with.
///
/// 402 and 403 are left out on purpose. Endpoints give them to all events of one tenant, and a
/// pause would hold back the other tenants.

#include <algorithm>
#include <optional>
#include <span>
#include <string>

namespace postrider::http {

class AccountRefusals {
 public:
  /// Whether `status` may be about the account. The route's `statuses` have the last word.
  [[nodiscard]] static bool applies_to(int status, std::span<const std::string> overrides) {
    if (status != 401 && status != 407) return false;
    return std::ranges::none_of(overrides, [&](const std::string& entry) {
      return entry.starts_with("4xx") || entry.starts_with(std::to_string(status));
    });
  }

  /// `subject` is the key of the event's aggregate, or the id of an event without one.
  void on_refused(const std::string& subject) {
    if (!first_subject_) first_subject_ = subject;
    is_outage_ = is_outage_ || subject != *first_subject_;
  }
  void on_confirmed() noexcept {
    first_subject_.reset();
    is_outage_ = false;
  }

  [[nodiscard]] bool is_outage() const noexcept { return is_outage_; }

 private:
  std::optional<std::string> first_subject_;
  bool is_outage_ = false;
};

}  // namespace postrider::http
