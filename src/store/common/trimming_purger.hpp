#pragma once
/// \file
/// The purger of a store in which deleted events leave other rows behind.

#include <postrider/purger.hpp>

namespace postrider::store {

class TrimmingPurger : public Purger {
 public:
  /// Deletes those rows. `purge` does so itself, so this is for a caller that has deleted the
  /// events of `slice` in another way. After a failure, later calls catch up.
  virtual void trim_after(const PurgeRequest& request, const PurgeSlice& slice,
                          Deadline deadline) = 0;
};

}  // namespace postrider::store
