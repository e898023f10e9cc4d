#pragma once
/// \file
/// The successes of handlers whose receipts could not be written yet.
///
/// These receipts are written before any other transaction of the process. So no handler starts
/// and no attempt is counted until they are written, and there are never more than threads.
///
/// Thread safety: any thread.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include <postrider/inbox.hpp>

#include "base/mutex.hpp"

namespace postrider::receive {

struct KeptResult {
  InboxMessage receipt;
  std::optional<std::int64_t> stored_id;  ///< the row that is deleted with it
};

class KeptResults {
 public:
  void keep(KeptResult result);
  /// Returns those that the next transaction has to write.
  [[nodiscard]] std::vector<KeptResult> unwritten() const;
  void written(const KeptResult& result);
  /// The database has refused this receipt although it works. Other messages no longer wait for
  /// it, but `has_succeeded` remembers the latest ones.
  void refused(const KeptResult& result);
  [[nodiscard]] bool has_succeeded(const InboxMessage& receipt) const;

 private:
  static constexpr std::size_t max_refused = 1'000;

  mutable Mutex mutex_;
  std::vector<KeptResult> unwritten_ POSTRIDER_GUARDED_BY(mutex_);
  std::vector<KeptResult> refused_ POSTRIDER_GUARDED_BY(mutex_);
};

}  // namespace postrider::receive
