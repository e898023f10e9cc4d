// A relay's statements, one per turn: take over; then read, stamp, send, fence, mark, commit.
#include <algorithm>
#include <utility>

#include "simulator/event_log.hpp"
#include "simulator/sql_world.hpp"

namespace postrider::simulation {

namespace postgres = store::postgres;

void SqlWorld::disconnect(Reader& relay) {
  if (relay.token == partition().token || relay.next == &SqlWorld::take_over) lease_is_free_ = true;
  relay.token.reset();
  relay.next = nullptr;
  relay.transaction = autocommit;
}

bool SqlWorld::goes_on(Reader& relay, SqlStatus status) {
  if (status == SqlStatus::ok || status == SqlStatus::waits) return status == SqlStatus::ok;
  history_.note("relay-{} rolls back and gives up its lease", relay.number);
  database_.roll_back(relay.transaction);
  disconnect(relay);
  return false;
}

void SqlWorld::begin(Reader& relay) {
  relay.batch.clear();
  relay.look = {{}, database_.next_xid(), relay.position.seq, std::nullopt};
  if (run_.planted("skip_locked_per_row")) return read_skipping_locked(relay);
  if (relay.token) {
    if (run_.planted("two_statements")) read_late_rows(relay);
    relay.next = &SqlWorld::read;
  } else if (std::exchange(lease_is_free_, false)) {
    relay.transaction = database_.begin();
    relay.next = &SqlWorld::take_over;
  }
}

void SqlWorld::take_over(Reader& relay) {
  const auto status = partitions_.update(relay.transaction, 0, [](PartitionRow& row) {
    ++row.token;
    return true;
  });
  if (status == SqlStatus::waits) history_.reach(Situation::takeover_waits_for_settle);
  if (!goes_on(relay, status)) return;
  database_.commit(relay.transaction);
  relay.token = partition().token;
  relay.cursor_mark = choices_.chance(50);
  relay.next = nullptr;
  auto& position = relay.position;
  if (!run_.planted("position_kept_over_failover")) {
    position = postgres::decode_mark(partition().mark).value();
  }
  if (position.identity && *position.identity != server_) {
    if (position.identity->system != server_.system)
      history_.reach(Situation::mark_of_restored_dump);
    position = postgres::adopt(std::move(position), database_.last_value());
  }
  relay.settled = position;
  ++relay.session;
  history_.note("relay-{} takes over: token {}, position {}", relay.number, *relay.token,
                position.seq);
}

// ---- reading

// outbox_unrouted: only the first range that ends at or above `seq` is looked at.
bool SqlWorld::is_routed(TransactionId reader, std::int64_t seq, const EventRow& row) const {
  if (row.routed) return true;
  std::optional<std::int64_t> first_seq;
  ranges_.scan(reader, [&](std::int64_t last_seq, const RangeRow& range) {
    if (!first_seq && last_seq >= seq) first_seq = range.first_seq;
  });
  return first_seq && (*first_seq <= seq || run_.planted("range_as_watermark"));
}

// events_claim and events_claim_late, in one snapshot.
void SqlWorld::read(Reader& relay) {
  relay.look.snapshot = snapshot_of(database_);
  if (!run_.planted("two_statements")) read_late_rows(relay);
  if (!relay.look.late_up_to) read_new_rows(relay);
  for (const auto index : relay.batch) {
    history_.note("relay-{} reads {} in snapshot {}:{}", relay.number, written_[index].seq,
                  relay.look.snapshot.xmin, relay.look.snapshot.xmax);
  }
  relay.next = &SqlWorld::stamp;
}

void SqlWorld::read_late_rows(Reader& relay) {
  events_.scan(autocommit, [&](std::int64_t seq, const EventRow& row) {
    if (!is_late(relay.position, seq, row.xid) || is_routed(autocommit, seq, row)) return;
    history_.reach(Situation::late_commit_read);
    if (relay.batch.size() < batch_) return relay.batch.push_back(row.written);
    history_.reach(Situation::late_rows_cut);
    relay.look.late_up_to = written_[relay.batch.back()].seq;
  });
}

void SqlWorld::read_new_rows(Reader& relay) {
  bool cut = false;
  events_.scan(autocommit, [&](std::int64_t seq, const EventRow& row) {
    if (cut || seq <= relay.position.seq) return;
    const bool wanted = !is_routed(autocommit, seq, row);
    cut = (wanted && relay.batch.size() == batch_) ||
          (run_.planted("xid_watermark") && bystander_ && row.xid >= relay.look.snapshot.xmin);
    if (cut) return;
    relay.look.last_seq = seq;
    if (wanted) relay.batch.push_back(row.written);
  });
}

void SqlWorld::read_skipping_locked(Reader& relay) {
  relay.transaction = database_.begin();
  events_.scan(relay.transaction, [&](std::int64_t seq, const EventRow& row) {
    if (row.routed || relay.batch.size() == batch_) return;
    if (events_.lock(relay.transaction, seq, LockMode::exclusive, IfLocked::skip) == SqlStatus::ok)
      relay.batch.push_back(row.written);
  });
  relay.next = &SqlWorld::send;
}

// session_next_xid, in a transaction of its own behind the snapshot.
void SqlWorld::stamp(Reader& relay) {
  if (correct_position(relay)) return;
  auto& look = relay.look;
  if (!run_.planted("stamp_before_poll")) look.next_xid = database_.next_xid();
  if (look.next_xid > look.snapshot.xmax) history_.reach(Situation::writer_above_xmax);
  if (run_.planted("stamp_is_xmax")) look.next_xid = look.snapshot.xmax;
  if (run_.planted("snapshot_after_rows")) look.snapshot = snapshot_of(database_);
  if (run_.planted("position_from_sequence")) look.last_seq = database_.last_value();
  relay.position = postgres::advance(relay.position, look, server_);
  distort_position(relay);
  if (relay.batch.empty()) relay.settled = relay.position;
  relay.next = relay.batch.empty() && relay.token == partition().token ? nullptr : &SqlWorld::send;
}

// The mutants that stop looking for late commits too soon.
void SqlWorld::distort_position(Reader& relay) {
  const auto& seen = relay.look.snapshot;
  const bool xmin_moved = std::exchange(relay.last_xmin, seen.xmin) < seen.xmin;
  const bool idle = relay.batch.empty();
  relay.empty_looks = idle ? relay.empty_looks + 1 : 0;
  if (run_.planted("bare_cursor") || (run_.planted("retired_by_age") && relay.empty_looks > 2) ||
      (run_.planted("retired_when_xmin_moves") && idle && xmin_moved) ||
      (run_.planted("retired_when_quiet") && seen.xmin == seen.xmax)) {
    relay.position.in_flight.clear();
  }
}

// ---- sending and settling

void SqlWorld::send(Reader& relay) {
  for (const auto index : relay.batch) {
    auto& event = written_[index];
    history_.note("relay-{} sends {}", relay.number, event.seq);
    if (!std::exchange(event.sent, true)) check_order(event);
  }
  if (relay.token) relay.transaction = database_.begin();
  const bool fenced = relay.token && !run_.planted("lease_by_own_clock");
  relay.next = fenced ? &SqlWorld::fence : &SqlWorld::mark;
}

void SqlWorld::fence(Reader& relay) {
  auto status = SqlStatus::ok;
  if (!run_.planted("token_in_subquery")) {
    status = partitions_.lock(relay.transaction, 0,
                              relay.cursor_mark ? LockMode::exclusive : LockMode::share);
  }
  if (status == SqlStatus::ok && relay.token != partition().token) status = SqlStatus::no_row;
  if (goes_on(relay, status)) relay.next = &SqlWorld::mark;
}

// A settle names each event by seq and id.
bool SqlWorld::is_event(const EventRow& row, std::size_t written) const {
  return row.written == written || run_.planted("routed_by_number");
}

bool SqlWorld::mark_rows(Reader& relay) {
  for (const auto index : relay.batch) {
    const auto status = events_.update(relay.transaction, written_[index].seq, [&](EventRow& row) {
      return is_event(row, index) && !std::exchange(row.routed, true);
    });
    if (status != SqlStatus::no_row && !goes_on(relay, status)) return false;
  }
  return true;
}

// events_insert_ranges
bool SqlWorld::insert_ranges(Reader& relay) {
  std::vector<std::pair<std::int64_t, std::int64_t>> runs;
  for (const auto index : relay.batch) {
    const auto seq = written_[index].seq;
    const auto* const row = events_.select(relay.transaction, seq);
    if (row == nullptr || !is_event(*row, index) || is_routed(relay.transaction, seq, *row))
      continue;
    const bool joins =
        !runs.empty() && (runs.back().second + 1 == seq || run_.planted("range_over_gaps"));
    if (!joins) runs.emplace_back(seq, seq);
    runs.back().second = seq;
  }
  return std::ranges::all_of(runs, [&](const auto& run) {
    history_.note("relay-{} records the range {} to {}", relay.number, run.first, run.second);
    return goes_on(relay, ranges_.insert(relay.transaction, run.second, {run.first}));
  });
}

void SqlWorld::mark(Reader& relay) {
  if (!(relay.cursor_mark ? insert_ranges(relay) : mark_rows(relay))) return;
  const auto store_position = [&](PartitionRow& row) {
    row.mark = postgres::encode_mark(relay.position);
    return row.token == relay.token;
  };
  const bool is_due = relay.token && !choices_.chance(50);
  if (is_due && !goes_on(relay, partitions_.update(relay.transaction, 0, store_position))) return;
  relay.next = &SqlWorld::commit;
}

void SqlWorld::commit(Reader& relay) {
  history_.note("relay-{} settles", relay.number);
  if (relay.token && relay.token != partition().token && !relay.batch.empty()) {
    history_.violate("G8", "relay-{} commits with token {} after the takeover", relay.number,
                     *relay.token);
  }
  // A settle that a crash takes back only makes copies, so either is right.
  database_.commit(relay.transaction,
                   choices_.one_of({Durability::synchronous, Durability::asynchronous}));
  relay.settled = relay.position;
  relay.next = nullptr;
}

}  // namespace postrider::simulation
