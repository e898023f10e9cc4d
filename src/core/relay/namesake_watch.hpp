#pragma once
/// \file
/// Notices another relay that runs under this one's name. Names are labels, so both go on working,
/// but logs and `status` cannot tell them apart.

#include <algorithm>
#include <cstddef>
#include <optional>
#include <span>
#include <string>

#include <postrider/notice.hpp>
#include <postrider/relay_values.hpp>

namespace postrider::core {

class NamesakeWatch {
 public:
  explicit NamesakeWatch(const RelayOptions& options)
      : name_(options.name), lease_time_(options.lease_time) {}

  /// Returns a warning, once. The other relay may be a dead one until its lease is renewed.
  [[nodiscard]] std::optional<Notice> on_leases(std::span<const ForeignLease> foreign,
                                                Instant asked_at) {
    const auto found = std::ranges::find_if(
        foreign, [this](const ForeignLease& lease) { return has_our_name(lease.owner); });
    if (reported_ || found == foreign.end()) return std::nullopt;
    const auto end = asked_at + found->remaining;
    if (owner_ != found->owner) {
      owner_ = found->owner;
      first_end_ = end;
    }
    if (end <= first_end_ + lease_time_) return std::nullopt;
    reported_ = true;
    Notice notice;
    notice.kind = NoticeKind::name_shared;
    notice.detail = "another relay is running under the name '" + name_ +
                    "'; give each relay a unique [relay] name";
    return notice;
  }

 private:
  // An owner is a name, a hyphen and a UUID.
  [[nodiscard]] bool has_our_name(const std::string& owner) const {
    constexpr std::size_t uuid_length = 36;
    return owner.size() == name_.size() + 1 + uuid_length && owner.starts_with(name_ + "-");
  }

  std::string name_;
  milliseconds lease_time_;
  std::string owner_;
  Instant first_end_{};  // of its lease, when it was first seen
  bool reported_ = false;
};

}  // namespace postrider::core
