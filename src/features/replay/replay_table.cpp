#include "features/replay/replay_table.hpp"

#include <utility>

#include <fmt/format.h>

#include "features/common/statements.hpp"

namespace postrider::replay {
namespace {

using maintenance::in_transaction;
using maintenance::run;
using maintenance::statement;

constexpr std::int64_t kept_replays = 1000;

SqlCall read_call(SqlDialect dialect, const ReplayFilter& filter) {
  constexpr auto number = SqlType::integer;
  constexpr auto text = SqlType::text;
  constexpr auto time = SqlType::time;
  return statement(dialect, "replays_read",
                   {{":first_id", filter.first_id},
                    {":last_id", filter.last_id},
                    {":route", filter.route},
                    {":state", filter.state},
                    {":limit", filter.limit}},
                   {number, text,   text,   time,   time,   text,   text,   text,   number, number,
                    number, number, number, number, number, number, number, number, text,   text,
                    number, time,   text,   text,   time,   time,   time,   number, number});
}

Replay replay_of(const SqlRow& row) {
  auto column = row.begin();
  const auto number = [&] { return maintenance::nullable<std::int64_t>(*column++).value_or(0); };
  const auto text = [&] { return maintenance::text_of(*column++); };
  const auto time = [&] { return std::get<Timestamp>(*column++); };
  Replay read;
  read.id = number();
  read.route = text();
  read.state = text();
  // The elements of a braced list are evaluated from left to right.
  read.selection = {time(),        time(),        text(),       {text(), text()},
                    number() != 0, number() != 0, number() != 0};
  read.skip_failed = number() != 0;
  read.rate = number();
  read.progress.done_seq = number();
  read.last_seq = number();
  read.total = number();
  read.progress.sent = number();
  read.progress.failed = number();
  read.progress.detail = text();
  read.relay = text();
  read.token = number();
  read.leased_until = time();
  read.created_by = text();
  read.reason = text();
  read.created_at = time();
  read.updated_at = time();
  read.now = time();
  read.route_paused = number() != 0;
  read.first_in_line = number();
  return read;
}

Error refusal(std::string message) {
  return {ErrorCode::invalid_argument, Disposition::reject, std::move(message), "replay", ""};
}

Result<Replay> read_replay(SqlSession& session, std::int64_t id) {
  const auto found = session.run(read_call(session.dialect(), {id, id}));
  if (!found) return found.error();
  if (found->rows.empty()) {
    return refusal(fmt::format("there is no replay {}. `postrider replay list` shows them.", id));
  }
  return replay_of(found->rows.front());
}

std::int64_t flag(bool value) {
  return value ? 1 : 0;
}

Result<SqlAnswer> store_state(SqlSession& session, const Replay& changed,
                              const std::string& old_state) {
  return run(session, "replays_change_state",
             {{":state", changed.state},
              {":skip_failed", flag(changed.skip_failed)},
              {":detail", changed.progress.detail},
              {":id", changed.id},
              {":old_state", old_state}});
}

Result<Replay> change_state(SqlSession& session, Replay row, const char* new_state,
                            const Operator& who, const char* action) {
  const auto old_state = std::exchange(row.state, new_state);
  // The next run reads from the detail that the event was at fault, and not the destination.
  if (old_state != state::failed || row.state != state::running) row.progress.detail.clear();
  const auto changed = store_state(session, row, old_state);
  if (!changed) return changed.error();
  if (changed->affected == 0) {
    return refusal(
        fmt::format("replay {0} has just changed. See `postrider replay show {0}`.", row.id));
  }
  const auto detail = fmt::format("replay {}: {} of {} events sent{}", row.id, row.progress.sent,
                                  row.total, row.skip_failed ? ", skipping failed events" : "");
  if (auto done = maintenance::write_audit(session, who, action, row.route, detail); !done)
    return done.error();
  return read_replay(session, row.id);
}

Result<Replay> insert_replay(SqlSession& session, const Replay& request,
                             const std::string& description) {
  const auto last = run(session, "replays_last_id", {}, {SqlType::integer});
  if (!last) return last.error();
  const auto id = maintenance::nullable<std::int64_t>(last->rows.at(0).at(0)).value_or(0) + 1;
  const auto& selection = request.selection;
  const auto inserted = run(session, "replays_insert",
                            {{":id", id},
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
                             {":reason", request.reason}});
  if (!inserted) return inserted.error();
  if (auto done = run(session, "replays_forget", {{":id", id - kept_replays}}); !done)
    return done.error();
  const Operator who{request.created_by, request.reason};
  const auto detail = fmt::format("replay {}: {}", id, description);
  if (auto done = maintenance::write_audit(session, who, "replay", request.route, detail); !done)
    return done.error();
  return read_replay(session, id);
}

}  // namespace

Result<bool> has_replay_table(TableReader& reader, Deadline deadline) {
  const auto found = reader.select(
      statement(reader.dialect(), "replays_installed", {}, {SqlType::integer}), deadline);
  if (!found) return found.error();
  return std::get<std::int64_t>(found->rows.at(0).at(0)) > 0;
}

Result<std::vector<Replay>> list_replays(TableReader& reader, const ReplayFilter& filter,
                                         Deadline deadline) {
  const auto found = reader.select(read_call(reader.dialect(), filter), deadline);
  if (!found) return found.error();
  std::vector<Replay> replays;
  for (const auto& row : found->rows)
    replays.push_back(replay_of(row));
  return replays;
}

Result<Replay> create_replay(SagaStore& database, const Replay& request,
                             const std::string& description, Deadline deadline) {
  // Two operators may pick the same id at once, and the primary key then refuses the second one.
  for (int attempt = 1;; ++attempt) {
    auto created = in_transaction<Replay>(database, deadline, [&](SqlSession& session) {
      return insert_replay(session, request, description);
    });
    if (created || attempt == 5 || created.error().code != ErrorCode::already_exists)
      return created;
  }
}

Result<Replay> cancel_replay(SagaStore& database, std::int64_t id, const Operator& who,
                             Deadline deadline) {
  return in_transaction<Replay>(database, deadline, [&](SqlSession& session) -> Result<Replay> {
    auto row = read_replay(session, id);
    if (!row || row->state == state::cancelled) return row;
    if (row->state == state::completed)
      return refusal(fmt::format("replay {} has already completed.", id));
    return change_state(session, *row, state::cancelled, who, "replay_cancel");
  });
}

Result<Replay> resume_replay(SagaStore& database, std::int64_t id, bool skip_failed,
                             const Operator& who, Deadline deadline) {
  return in_transaction<Replay>(database, deadline, [&](SqlSession& session) -> Result<Replay> {
    auto row = read_replay(session, id);
    if (!row) return row;
    if (row->state != state::failed && row->state != state::cancelled) {
      return refusal(fmt::format(
          "replay {} is {}. Only a failed or cancelled replay can be resumed.", id, row->state));
    }
    row->skip_failed = row->skip_failed || skip_failed;
    return change_state(session, *row, state::running, who, "replay_resume");
  });
}

Result<std::optional<Replay>> take_lease(SagaStore& database, const Replay& seen,
                                         const std::string& relay, milliseconds lease_time,
                                         Deadline deadline) {
  using Taken = std::optional<Replay>;
  return in_transaction<Taken>(database, deadline, [&](SqlSession& session) -> Result<Taken> {
    const auto now = maintenance::database_time(session);
    if (!now) return now.error();
    const auto taken = run(session, "replays_take_lease",
                           {{":relay", relay},
                            {":leased_until", Timestamp(*now + lease_time)},
                            {":id", seen.id},
                            {":token", seen.token}});
    if (!taken) return taken.error();
    if (taken->affected == 0) return Taken();
    const auto row = read_replay(session, seen.id);
    if (!row) return row.error();
    return Taken(*row);
  });
}

Result<std::optional<Replay>> save_progress(SagaStore& database, const Replay& held,
                                            milliseconds lease_time, Deadline deadline) {
  using Saved = std::optional<Replay>;
  return in_transaction<Saved>(database, deadline, [&](SqlSession& session) -> Result<Saved> {
    const auto row = read_replay(session, held.id);
    if (!row) return row.error();
    const auto saved = run(session, "replays_save_progress",
                           {{":done_seq", held.progress.done_seq},
                            {":sent", held.progress.sent},
                            {":failed", held.progress.failed},
                            {":detail", held.progress.detail},
                            {":leased_until", Timestamp(row->now + lease_time)},
                            {":id", held.id},
                            {":token", held.token}});
    if (!saved) return saved.error();
    if (saved->affected == 0) return Saved();
    if (held.state != state::running) {
      if (auto ended = store_state(session, held, state::running); !ended) return ended.error();
    }
    return Saved(*row);
  });
}

}  // namespace postrider::replay
