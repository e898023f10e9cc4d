#pragma once
/// \file
/// Reads and changes the rows of `outbox_replays`. An operator's change is audited in the same
/// transaction.

#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "runtime/replay/replay.hpp"
#include "tables/tables.hpp"

namespace postrider::replay {

struct ReplayFilter {
  std::int64_t first_id = 0;
  std::int64_t last_id = std::numeric_limits<std::int64_t>::max();
  std::string route = {};  ///< Empty selects all.
  std::string state = {};  ///< Empty selects all.
  std::int64_t min_last_seq = 0;
  std::int64_t limit = 10'000;
};

/// Returns the newest replays first.
[[nodiscard]] Result<std::vector<Replay>> list_replays(Tables& tables, const ReplayFilter& filter);
/// Errors: `invalid_argument` if there is no such replay.
[[nodiscard]] Result<Replay> read_replay(Tables& tables, std::int64_t id);

/// Stores a new replay and returns it with its id. Removes ended replays beyond the newest 1,000.
/// `description` is the filter in words, for the audit.
[[nodiscard]] Result<Replay> create_replay(Database& database, const Replay& request,
                                           const std::string& description, Deadline deadline);
/// The same in the transaction `tables`.
[[nodiscard]] Result<Replay> insert_replay(Tables& tables, const Replay& request,
                                           const std::string& description);

/// Both return the changed replay. Errors: `invalid_argument` if there is no such replay, or if its
/// state does not allow the change.
[[nodiscard]] Result<Replay> cancel_replay(Database& database, std::int64_t id, const Operator& who,
                                           Deadline deadline);
[[nodiscard]] Result<Replay> resume_replay(Tables& tables, std::int64_t id, bool skip_failed,
                                           const Operator& who);

/// Takes the lease and returns the current row, or nothing if another relay was faster.
[[nodiscard]] Result<std::optional<Replay>> take_lease(Database& database, const Replay& seen,
                                                       const std::string& relay,
                                                       milliseconds lease_time, Deadline deadline);

/// Stores the progress of `held` and renews its lease; a `lease_time` of zero releases it. Also
/// stores its state if that is completed or failed, unless the replay was cancelled.
///
/// Returns the row as it was before, or nothing if another relay has the lease now.
[[nodiscard]] Result<std::optional<Replay>> save_progress(Database& database, const Replay& held,
                                                          milliseconds lease_time,
                                                          Deadline deadline);

}  // namespace postrider::replay
