#pragma once

namespace postrider::store {

/// While it lives, the transactions that a connection begins wait only briefly for a lock, and then
/// fail with `busy`. It is for locks that SKIP LOCKED cannot pass, such as that of a unique key.
template <class AnyConnection>
class BriefLockWaits {
 public:
  explicit BriefLockWaits(AnyConnection& connection, bool brief = true) : connection_(connection) {
    connection_.limit_lock_waits(brief);
  }
  ~BriefLockWaits() { connection_.limit_lock_waits(false); }
  BriefLockWaits(const BriefLockWaits&) = delete;
  BriefLockWaits& operator=(const BriefLockWaits&) = delete;

 private:
  AnyConnection& connection_;
};

}  // namespace postrider::store
