// The moves of a run, its writers, and the checks.
#include "simulator/sql_world.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"

namespace postrider::simulation {

void play_sql_world(Run& run) {
  SqlWorld(run).play();
}

SqlWorld::SqlWorld(Run& run) : run_(run) {
  const auto migration = database_.begin();
  (void)partitions_.insert(migration, 0, {});
  database_.commit(migration);
  database_.restore_dump();  // so that no failover loses the migration
  sessions_ = {Reader{1}, Writer{1}, Writer{2}, Reader{2}, Writer{3}};
  sessions_.resize(choices_.one_of({3U, 4U, 5U}));
}

void SqlWorld::play() {
  static constexpr auto moves = std::to_array<MoveOf<SqlWorld>>({
      {&SqlWorld::run_session, 300, true},
      {&SqlWorld::wake_session, 40, true},
      {&SqlWorld::end_orphan, 20, true},
      {&SqlWorld::expire_lease, 10, false},
      {&SqlWorld::cut_session, 6, false},
      {&SqlWorld::toggle_bystander, 4, false},
      {&SqlWorld::crash, 2, false},
      {&SqlWorld::fail_over, 2, false},
      {&SqlWorld::restore_dump, 1, false},
      {&SqlWorld::restore_backup, 1, false},
      {&SqlWorld::reset_numbering, 3, false},
  });
  history_.note("relays read {} events at a time", batch_);
  play_moves(*this, moves, choices_, history_);
  play_healed();
}

void SqlWorld::run_session() {
  take_turn(scheduler_.choose(sessions_, [](const Session& session) {
    return std::visit([](const auto& client) { return client.next != nullptr; }, session);
  }));
}

void SqlWorld::take_turn(Session& session) {
  std::visit(
      [&](auto& client) { client.next != nullptr ? (this->*client.next)(client) : begin(client); },
      session);
}

// ---- faults

void SqlWorld::cut_session() {
  auto& session = sessions_[choices_.below(sessions_.size())];
  std::visit(
      [&](auto& client) {
        history_.note("{}-{} loses its connection",
                      std::holds_alternative<Writer>(session) ? "writer" : "relay", client.number);
        orphans_.push_back(client.transaction);
        disconnect(client);
      },
      session);
}

void SqlWorld::end_orphan() {
  if (!orphans_.empty()) database_.roll_back(choices_.take_from(orphans_));
}

void SqlWorld::toggle_bystander() {
  history_.note("a transaction of another application {}", bystander_ ? "ends" : "begins");
  if (bystander_) return database_.roll_back(*std::exchange(bystander_, std::nullopt));
  bystander_ = database_.begin();
  database_.xid(*bystander_);
}

void SqlWorld::crash() {
  history_.note("the server crashes and recovers");
  database_.crash();
  if (const auto seq = forget_lost_events()) {
    history_.violate("G3", "event {} was sent, and a crash has taken it back", *seq);
  }
  disconnect_all();
}

void SqlWorld::fail_over() {
  const auto lost = choices_.below(8);
  history_.note("a standby takes over, without the last {} commits", lost);
  database_.fail_over(lost);
  ++server_.timeline;
  if (forget_lost_events()) history_.reach(Situation::sent_event_lost_in_failover);
  disconnect_all();
}

void SqlWorld::restore_dump() {
  history_.note("a dump is restored into a new cluster");
  database_.restore_dump();
  server_.system += "1";
  disconnect_all();
}

void SqlWorld::disconnect_all() {
  for (auto& session : sessions_)
    std::visit([&](auto& client) { disconnect(client); }, session);
  bystander_.reset();
  lease_is_free_ = true;
}

/// Returns one that was sent and exists no more.
std::optional<std::int64_t> SqlWorld::forget_lost_events() {
  std::optional<std::int64_t> seq;
  for (auto& event : written_) {
    if (!database_.is_committed(event.transaction) && std::exchange(event.sent, false))
      seq = event.seq;
  }
  return seq;
}

// ---- writers: the steps of the insert trigger

void SqlWorld::disconnect(Writer& writer) {
  writer = {writer.number};
}

void SqlWorld::begin(Writer& writer) {
  writer.transaction = database_.begin();
  writer.aggregate = choices_.below(aggregates_);
  writer.next = &SqlWorld::lock_aggregate;
}

void SqlWorld::lock_aggregate(Writer& writer) {
  const auto mode = run_.planted("no_aggregate_lock") ? LockMode::share : LockMode::exclusive;
  const auto status =
      database_.acquire(writer.transaction, aggregate_locks_[writer.aggregate], mode);
  if (status == SqlStatus::deadlock) {
    history_.note("writer-{} is the victim of a deadlock", writer.number);
    history_.reach(Situation::writer_deadlock);
    writer.next = nullptr;
  } else if (status == SqlStatus::ok) {
    if (!run_.planted("xid_after_seq")) database_.xid(writer.transaction);
    writer.next = &SqlWorld::draw_seq;
  }
}

void SqlWorld::draw_seq(Writer& writer) {
  if (writer.cached_seq) {
    writer.seq = *std::exchange(writer.cached_seq, std::nullopt);
  } else {
    writer.seq = database_.next_value();
    if (run_.planted("sequence_cached")) writer.cached_seq = database_.next_value();
  }
  history_.note("writer-{} draws {} for aggregate {}", writer.number, writer.seq, writer.aggregate);
  writer.next = &SqlWorld::insert;
}

void SqlWorld::insert(Writer& writer) {
  const auto xid = database_.xid(writer.transaction);
  const auto status = events_.insert(writer.transaction, writer.seq, {written_.size(), xid});
  POSTRIDER_ASSERT(status == SqlStatus::ok);
  written_.push_back({writer.seq, writer.aggregate, writer.transaction});
  writer.next = choices_.chance(35) ? &SqlWorld::lock_aggregate : &SqlWorld::finish;
  writer.aggregate = choices_.below(aggregates_);
}

void SqlWorld::finish(Writer& writer) {
  writer.next = nullptr;
  const bool fails = choices_.chance(10);
  history_.note("writer-{} {} xid {}", writer.number, fails ? "rolls back" : "commits",
                database_.xid(writer.transaction));
  if (fails) {
    history_.reach(Situation::sequence_gap);
    return database_.roll_back(writer.transaction);
  }
  database_.commit(writer.transaction, run_.planted("asynchronous_commit")
                                           ? Durability::asynchronous
                                           : Durability::synchronous);
}

// ---- checks

void SqlWorld::check_order(const Written& event) {
  if (numbering_went_back_) return;  // The sweep promises delivery, but not order.
  for (const auto& other : written_) {
    if (other.aggregate != event.aggregate || !other.sent || other.seq <= event.seq) continue;
    history_.violate("G4", "event {} arrives behind event {}", event.seq, other.seq);
  }
}

// Writers finish what they have begun. The bystander does not: nobody may wait for it.
void SqlWorld::play_healed() {
  history_.note("faults end");
  while (!orphans_.empty())
    end_orphan();
  const auto is_awaited = [&](const Written& event) {
    return !event.sent && !event.deleted &&
           (database_.is_open(event.transaction) || database_.is_committed(event.transaction));
  };
  constexpr std::size_t rounds_per_event = 20;
  for (std::size_t round = 0; !history_.violation(); ++round) {
    const auto waiting = std::ranges::find_if(written_, is_awaited);
    if (waiting == written_.end()) return;
    if (round > rounds_per_event * (written_.size() + sessions_.size())) {
      history_.violate("G2", "event {} is never sent", waiting->seq);
    }
    for (auto& session : sessions_) {
      const auto* const writer = std::get_if<Writer>(&session);
      if (writer == nullptr || writer->next != nullptr) take_turn(session);
    }
  }
}

}  // namespace postrider::simulation
