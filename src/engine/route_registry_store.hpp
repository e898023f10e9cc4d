#pragma once
/// \file
/// Where the registry of routes is kept: in a SQL database, or in the simulator's memory.

#include <functional>
#include <string>
#include <vector>

#include <postrider/result.hpp>

#include "core/routes/reconcile.hpp"
#include "core/routes/transfers.hpp"

namespace postrider::engine {

/// A transaction that has locked all partitions, so no event is routed while it lasts. It has also
/// locked all subscribers and given their reserved jobs rows, so no owed event has started.
class RegistryTransaction {
 public:
  virtual ~RegistryTransaction() = default;

  /// For a backfill, it lists the routed events up to its last one, except directly enqueued jobs.
  /// For a rebuild, it also deletes the jobs of the listed events.
  virtual Result<core::TransferPage> read_page(const Transfer& transfer) = 0;
  /// It also brings `registry.owed` up to date.
  virtual Result<void> apply(const core::TransferStep& step, RouteRegistry& registry) = 0;
  /// Audits the change. A rename also moves the pause and the replays, and ends the former name's
  /// lease for good.
  virtual Result<void> record(const core::RouteChange& change) = 0;
  /// Takes the route's lease from its holder, whose settles then fail.
  virtual Result<void> revoke_lease(const std::string& route) = 0;
  /// Raises the tokens of all partitions. Their owners keep them, and read their events again.
  virtual Result<void> fence_readers() = 0;
  /// Raises the generations of all partitions. Their owners look at the registry, and go on.
  virtual Result<void> alert_readers() = 0;
};

class RouteRegistryStore {
 public:
  using Work = std::function<Result<void>(RouteRegistry&, RegistryTransaction&)>;

  virtual ~RouteRegistryStore() = default;

  /// Takes no lock, so the parts may come from different moments.
  virtual Result<RouteRegistry> read(Deadline deadline) = 0;
  /// Reads the registry under the lock, and stores what `work` makes of it. Holders can only be
  /// removed that way. `work` may be called again after a conflict.
  virtual Result<void> change(const Work& work, Deadline deadline) = 0;

  // The rest takes no lock.
  /// Writes the rows of one process, in place of those that it has.
  virtual Result<void> announce(const std::vector<RouteHolder>& holders, Deadline deadline) = 0;
  /// Lets the process's rows expire after `term`. Returns false if they have expired or gone.
  virtual Result<bool> renew(const std::string& process, milliseconds term, Deadline deadline) = 0;
  virtual Result<void> end(const std::string& process, Deadline deadline) = 0;
};

}  // namespace postrider::engine
