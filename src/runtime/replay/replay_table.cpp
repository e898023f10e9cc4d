#include "runtime/replay/replay_table.hpp"

#include <utility>

#include <fmt/format.h>

namespace postrider::replay {
namespace {

constexpr std::int64_t kept_replays = 1000;

auto replay_columns(Replay& row) {
  auto& selection = row.selection;
  auto& progress = row.progress;
  return std::tie(row.id, row.route, row.state, selection.since, selection.until, selection.type,
                  selection.aggregate.type, selection.aggregate.id, selection.with_archive,
                  selection.with_discarded, selection.with_empty, row.skip_failed, row.rate,
                  progress.done_seq, row.last_seq, row.total, progress.sent, progress.failed,
                  progress.detail, row.relay, row.token, row.leased_until, row.created_by,
                  row.reason, row.created_at, row.updated_at, row.now, row.route_paused,
                  row.first_in_line);
}

Error refusal(std::string message) {
  return {ErrorCode::invalid_argument, Disposition::reject, std::move(message), "replay", ""};
}

std::int64_t flag(bool value) {
  return value ? 1 : 0;
}

Result<std::int64_t> store_state(Tables& tables, const Replay& changed,
                                 const std::string& old_state) {
  return tables.execute("replays_change_state", {{":state", changed.state},
                                                 {":skip_failed", flag(changed.skip_failed)},
                                                 {":detail", changed.progress.detail},
                                                 {":id", changed.id},
                                                 {":old_state", old_state}});
}

Result<Replay> change_state(Tables& tables, Replay row, const char* new_state, const Operator& who,
                            const char* action) {
  const auto old_state = std::exchange(row.state, new_state);
  // The next run reads from the detail that the event was at fault, and not the destination.
  if (old_state != state::failed || row.state != state::running) row.progress.detail.clear();
  const auto changed = POSTRIDER_TRY(store_state(tables, row, old_state));
  if (changed == 0) {
    return refusal(
        fmt::format("replay {0} has just changed. See `postrider replay show {0}`.", row.id));
  }
  const auto detail = fmt::format("replay {}: {} of {} events sent{}", row.id, row.progress.sent,
                                  row.total, row.skip_failed ? ", skipping failed events" : "");
  POSTRIDER_TRY(tables.audit(who, action, row.route, detail));
  return read_replay(tables, row.id);
}

/// Returns false if another process has the lease now.
Result<bool> store_progress(Tables& tables, const Replay& held, Timestamp leased_until) {
  const auto saved =
      POSTRIDER_TRY(tables.execute("replays_save_progress", {{":done_seq", held.progress.done_seq},
                                                             {":total", held.total},
                                                             {":sent", held.progress.sent},
                                                             {":failed", held.progress.failed},
                                                             {":detail", held.progress.detail},
                                                             {":leased_until", leased_until},
                                                             {":id", held.id},
                                                             {":token", held.token}}));
  if (saved == 0) return false;
  if (held.state != state::running) POSTRIDER_TRY(store_state(tables, held, state::running));
  return true;
}

}  // namespace

Result<Replay> insert_replay(Tables& tables, const Replay& request,
                             const std::string& description) {
  const auto last = POSTRIDER_TRY(tables.first<std::int64_t>("replays_last_id"));
  const auto id = last.value_or(0) + 1;
  const auto& selection = request.selection;
  POSTRIDER_TRY(
      tables.execute("replays_insert", {{":id", id},
                                        {":route", request.route},
                                        {":since_at", selection.since},
                                        {":until_at", selection.until},
                                        {":type", selection.type},
                                        {":aggregate_type", selection.aggregate.type},
                                        {":aggregate_id", selection.aggregate.id},
                                        {":with_archive", flag(selection.with_archive)},
                                        {":with_discarded", flag(selection.with_discarded)},
                                        {":with_empty", flag(selection.with_empty)},
                                        {":skip_failed", flag(request.skip_failed)},
                                        {":rate", request.rate},
                                        {":done_seq", request.progress.done_seq},
                                        {":last_seq", request.last_seq},
                                        {":total", request.total},
                                        {":created_by", request.created_by},
                                        {":reason", request.reason}}));
  POSTRIDER_TRY(tables.execute("replays_forget", {{":id", id - kept_replays}}));
  const Operator who{request.created_by, request.reason};
  const auto detail = fmt::format("replay {}: {}", id, description);
  POSTRIDER_TRY(tables.audit(who, "replay", request.route, detail));
  return read_replay(tables, id);
}

Result<std::vector<Replay>> list_replays(Tables& tables, const ReplayFilter& filter) {
  return tables.select("replays_read",
                       {{":first_id", filter.first_id},
                        {":last_id", filter.last_id},
                        {":route", filter.route},
                        {":state", filter.state},
                        {":min_last_seq", filter.min_last_seq},
                        {":limit", filter.limit}},
                       replay_columns);
}

Result<Replay> read_replay(Tables& tables, std::int64_t id) {
  const auto found = POSTRIDER_TRY(list_replays(tables, {id, id}));
  if (!found.empty()) return found.front();
  return refusal(fmt::format("there is no replay {}. `postrider replay list` shows them.", id));
}

Result<Replay> create_replay(Database& database, const Replay& request,
                             const std::string& description, Deadline deadline) {
  // Two operators may pick the same id at once, and the primary key then refuses the second one.
  for (int attempt = 1;; ++attempt) {
    auto created = transact(database, deadline, [&](Tables& tables) {
      return insert_replay(tables, request, description);
    });
    if (created || attempt == 5 || created.error().code != ErrorCode::already_exists)
      return created;
  }
}

Result<Replay> cancel_replay(Database& database, std::int64_t id, const Operator& who,
                             Deadline deadline) {
  return transact(database, deadline, [&](Tables& tables) -> Result<Replay> {
    auto row = read_replay(tables, id);
    if (!row || row->state == state::cancelled) return row;
    if (row->state == state::completed)
      return refusal(fmt::format("replay {} has already completed.", id));
    return change_state(tables, *row, state::cancelled, who, "replay_cancel");
  });
}

Result<Replay> resume_replay(Tables& tables, std::int64_t id, bool skip_failed,
                             const Operator& who) {
  auto row = POSTRIDER_TRY(read_replay(tables, id));
  if (row.state != state::failed && row.state != state::cancelled) {
    return refusal(fmt::format("replay {} is {}. Only a failed or cancelled replay can be resumed.",
                               id, row.state));
  }
  row.skip_failed = row.skip_failed || skip_failed;
  return change_state(tables, row, state::running, who, "replay_resume");
}

Result<std::optional<Replay>> take_lease(Database& database, const Replay& seen,
                                         const std::string& relay, milliseconds lease_time,
                                         Deadline deadline) {
  using Taken = std::optional<Replay>;
  return transact(database, deadline, [&](Tables& tables) -> Result<Taken> {
    const auto now = POSTRIDER_TRY(tables.now());
    const auto taken = POSTRIDER_TRY(
        tables.execute("replays_take_lease", {{":relay", relay},
                                              {":leased_until", Timestamp(now + lease_time)},
                                              {":id", seen.id},
                                              {":token", seen.token}}));
    if (taken == 0) return Taken();
    const auto row = POSTRIDER_TRY(read_replay(tables, seen.id));
    return Taken(row);
  });
}

Result<std::optional<Replay>> save_progress(Database& database, const Replay& held,
                                            milliseconds lease_time, Deadline deadline) {
  using Saved = std::optional<Replay>;
  return transact(database, deadline, [&](Tables& tables) -> Result<Saved> {
    const auto row = POSTRIDER_TRY(read_replay(tables, held.id));
    const auto saved = POSTRIDER_TRY(store_progress(tables, held, row.now + lease_time));
    return saved ? Saved(row) : Saved();
  });
}

}  // namespace postrider::replay
