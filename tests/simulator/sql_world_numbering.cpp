// Accidents that set the numbering back under running relays, and the sweep that follows.
#include <algorithm>
#include <chrono>
#include <utility>

#include "simulator/event_log.hpp"
#include "simulator/sql_world.hpp"

namespace postrider::simulation {

/// A model of events_numbering and events_sweep.
class SqlWorld::SweptEvents final : public store::SweptTable {
 public:
  SweptEvents(const SqlWorld& world, const Reader& relay) : world_(world), relay_(relay) {}

  [[nodiscard]] std::int64_t session() const override { return relay_.session; }

  Result<store::Numbering> numbering() override {
    store::Numbering numbers{relay_.settled.seq, world_.database_.last_value(), 0};
    world_.events_.scan(autocommit,
                        [&](std::int64_t seq, const EventRow&) { numbers.highest = seq; });
    return numbers;
  }

  // The table of a run is smaller than any slice.
  Result<store::SweptRows> examine(const store::SweepSlice& slice) override {
    store::SweptRows rows;
    world_.events_.scan(autocommit, [&](std::int64_t seq, const EventRow& row) {
      if (seq <= slice.above || seq > slice.up_to) return;
      if (rows.examined++ == 0) rows.lowest_examined = seq;
      if (world_.is_routed(autocommit, seq, row) || is_late(relay_.settled, seq, row.xid)) return;
      if (rows.found++ == 0) rows.lowest_found = seq;
    });
    return rows;
  }

  [[nodiscard]] ReadMark mark_at(std::int64_t seq) const override {
    return store::postgres::encode_mark(store::postgres::moved_back(relay_.settled, seq));
  }

 private:
  const SqlWorld& world_;
  const Reader& relay_;
};

bool SqlWorld::correct_position(Reader& relay) {
  if (run_.planted("position_trusted")) return false;
  now_ += std::chrono::seconds(10);
  SweptEvents table(*this, relay);
  const auto correction =
      relay.sweep.check(table, {Partition(0)}, !relay.batch.empty(), now_).value();
  if (!correction) return false;
  // Otherwise the sweep would hide every defect in the way that late commits are read.
  if (!numbering_went_back_) {
    history_.violate("G2", "the position {} of relay-{} has passed over events", relay.settled.seq,
                     relay.number);
  }
  if (correction->passed_over > 0) history_.reach(Situation::passed_over_event_found);
  relay.position = relay.settled = store::postgres::decode_mark(correction->from).value();
  history_.note("relay-{} goes back to position {}", relay.number, relay.position.seq);
  relay.next = nullptr;
  return true;
}

// The server keeps its identity, so an owner whose token is in the backup keeps its position.
void SqlWorld::restore_backup() {
  const auto lost = 1 + choices_.below(16);
  history_.note("a backup without the last {} commits is restored in place", lost);
  database_.fail_over(lost);
  static_cast<void>(forget_lost_events());
  numbering_went_back_ = true;
  history_.reach(Situation::numbering_went_back);
  for (auto& session : sessions_) {
    auto* const relay = std::get_if<Reader>(&session);
    const auto token = relay != nullptr ? relay->token : std::nullopt;
    std::visit([&](auto& client) { disconnect(client); }, session);
    if (relay == nullptr || token != partition().token) continue;
    relay->token = token;
    relay->position = relay->settled;
    ++relay->session;
  }
  bystander_.reset();
  lease_is_free_ = true;
}

// TRUNCATE waits for every transaction that has touched the table.
bool SqlWorld::is_table_in_use() const {
  const auto uses_table = [&](const Session& session) {
    if (const auto* writer = std::get_if<Writer>(&session)) {
      return writer->next != nullptr || writer->cached_seq.has_value();
    }
    const auto next = std::get<Reader>(session).next;
    return next == &SqlWorld::mark || next == &SqlWorld::commit;
  };
  return !orphans_.empty() || std::ranges::any_of(sessions_, uses_table);
}

// Relays keep their sessions, and with them the events that they have read and not settled.
void SqlWorld::reset_numbering() {
  if (is_table_in_use()) return;
  const auto transaction = database_.begin();
  bool emptied = true;
  const auto empty = [&](auto& table) {
    std::vector<std::int64_t> keys;
    table.scan(transaction, [&](std::int64_t key, const auto&) { keys.push_back(key); });
    for (const auto key : keys)
      emptied = emptied && table.erase(transaction, key) == SqlStatus::ok;
  };
  empty(events_);
  empty(ranges_);
  if (!emptied) return database_.roll_back(transaction);
  history_.note("an operator empties the outbox and restarts its sequence");
  database_.commit(transaction);
  database_.restart_sequence();
  for (auto& event : written_)
    event.deleted = true;
  numbering_went_back_ = true;
  history_.reach(Situation::numbering_went_back);
}

}  // namespace postrider::simulation
