#include "broker/aws/aws_credential_cache.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace postrider::aws {
namespace {

/// Credentials without an expiry are read again after this time, because files get rotated.
constexpr milliseconds reread_interval = std::chrono::minutes(1);
constexpr milliseconds refresh_lead = std::chrono::minutes(5);
constexpr milliseconds retry_interval = std::chrono::seconds(10);

Timestamp refresh_time(const Credentials& credentials, Timestamp now) {
  if (!credentials.expires_at) return now + reread_interval;
  const auto lifetime = std::chrono::floor<milliseconds>(*credentials.expires_at - now);
  return now + std::max(lifetime - refresh_lead, lifetime / 2);
}

}  // namespace

bool CredentialCache::is_usable() const {
  return current_ && !was_refused_ &&
         (!current_->expires_at || clock_->wall() < *current_->expires_at);
}

Result<void> CredentialCache::update(Deadline deadline) {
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
               "No AWS credentials arrived in time. Check STS or the container's endpoint.", "aws",
               ""};
}

}  // namespace postrider::aws
