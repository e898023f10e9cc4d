#include "runtime/receiver/kept_results.hpp"

#include <algorithm>
#include <utility>

namespace postrider::receive {
namespace {

auto is_result_for(const InboxMessage& receipt) {
  return [&receipt](const KeptResult& result) {
    return result.receipt.message_id == receipt.message_id &&
           result.receipt.source == receipt.source &&
           result.receipt.content_hash == receipt.content_hash;
  };
}

}  // namespace

void KeptResults::keep(KeptResult result) {
  const MutexLock lock(mutex_);
  std::erase_if(unwritten_, is_result_for(result.receipt));
  unwritten_.push_back(std::move(result));
}

std::vector<KeptResult> KeptResults::unwritten() const {
  const MutexLock lock(mutex_);
  return unwritten_;
}

void KeptResults::written(const KeptResult& result) {
  const MutexLock lock(mutex_);
  std::erase_if(unwritten_, is_result_for(result.receipt));
  std::erase_if(refused_, is_result_for(result.receipt));
}

void KeptResults::refused(const KeptResult& result) {
  const MutexLock lock(mutex_);
  std::erase_if(unwritten_, is_result_for(result.receipt));
  std::erase_if(refused_, is_result_for(result.receipt));
  if (refused_.size() == max_refused) refused_.erase(refused_.begin());
  refused_.push_back(result);
}

bool KeptResults::has_succeeded(const InboxMessage& receipt) const {
  const MutexLock lock(mutex_);
  return std::ranges::any_of(unwritten_, is_result_for(receipt)) ||
         std::ranges::any_of(refused_, is_result_for(receipt));
}

}  // namespace postrider::receive
