#pragma once
/// \file
/// Finds work that has vanished from one table. See docs/internals/integrity.md.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/diagnosis.hpp>

#include "runtime/session/session.hpp"

namespace postrider::integrity {

struct Loss {
  std::string_view code;       ///< a stable word, which is a constant
  std::string name;            ///< the job, route or consumer, if there is one
  std::string what;            ///< a sentence
  std::string fix;             ///< sentences
  std::int64_t first_seq = 0;  ///< the events that it concerns, if any
  std::int64_t last_seq = 0;
  std::string route = {};      ///< It counts only if this route has been unchanged
  Timestamp route_since = {};  ///< since this time.
  /// A script that deletes finished jobs leaves the same traces, so it is only worth a warning.
  bool is_doubtful = false;

  [[nodiscard]] Finding finding() const;
};

using Losses = std::vector<Loss>;

enum class Depth : std::uint8_t {
  sample,  ///< Finds a table that was emptied, and reads a bounded number of rows.
  all,     ///< Finds single rows too, and reads all events, deliveries and sagas.
};

/// Only reads. It leaves out the tables that the role may not read.
[[nodiscard]] Result<Losses> find_losses(const runtime::Session& session, Depth depth);
/// Returns those of `Depth::sample` that are not doubtful.
[[nodiscard]] Result<Losses> find_certain_losses(const runtime::Session& session);

/// Returns where the tables differ from what the migrations have made. Cost: one statement.
[[nodiscard]] Result<Losses> find_schema_faults(Tables& tables);

/// Records that all losses are known, with an audit record for each, and returns them. They are no
/// longer reported, and their events can be purged.
[[nodiscard]] Result<Losses> accept_losses(const runtime::Session& session, const Operator& who);

/// Gives each event that has lost its enqueued job a new one in `queue`. Returns their number.
[[nodiscard]] Result<std::int64_t> requeue_lost_jobs(const runtime::Session& session,
                                                     const std::string& queue, const Operator& who);

}  // namespace postrider::integrity
