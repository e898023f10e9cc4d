#pragma once
/// \file
/// The seam by which relays that share an outbox count each other.
///
/// The roster only decides how many partitions a relay asks for. Ownership is decided by leases, so
/// a wrong count costs balance or time, never an event or its order.
///
/// Thread safety: one thread at a time per object.

#include <postrider/clock.hpp>
#include <postrider/relay_values.hpp>
#include <postrider/result.hpp>

namespace postrider {

class Roster {
 public:
  virtual ~Roster() = default;

  /// Joins the group or stays in it, for at most `valid_for` from now.
  ///
  /// Order: while the members stay the same, each keeps its rank.
  virtual Result<Membership> attend(milliseconds valid_for, Deadline deadline) = 0;

  /// Leaves the group. Idempotent. Blocking: never.
  virtual void leave() noexcept = 0;
};

}  // namespace postrider
