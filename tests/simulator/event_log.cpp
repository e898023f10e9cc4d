#include "simulator/event_log.hpp"

#include <algorithm>
#include <limits>
#include <memory>
#include <span>
#include <utility>

namespace postrider::simulation {

namespace postgres = store::postgres;

namespace {

// The first event fits whatever its size.
std::size_t events_within(const std::vector<ClaimedEvent>& events, std::size_t bytes) {
  std::size_t count = 0;
  for (std::size_t total = 0; count < events.size(); ++count) {
    total += events[count].event->payload.size();
    if (total > bytes) break;
  }
  return std::max<std::size_t>(count, 1);
}

}  // namespace

bool is_late(const postgres::ReadPosition& position, std::int64_t seq, std::uint64_t xid) {
  return seq <= position.seq && seq > position.floor &&
         std::ranges::any_of(position.in_flight, [&](const postgres::XidRange& range) {
           return range.first <= xid && xid <= range.last && seq > range.floor;
         });
}

postgres::Snapshot snapshot_of(const SqlDatabase& database) {
  auto taken = database.snapshot();
  return {taken.xmin, taken.xmax, std::move(taken.in_progress)};
}

void EventLog::write(const std::vector<NewEvent>& events, Timestamp now) {
  Writer writer{sql_.begin(), {}};
  for (const auto& given : events) {
    if (given.aggregate) lock(writer.transaction, *given.aggregate);
    const auto xid = sql_.xid(writer.transaction);
    auto& event = writer.events.emplace_back();
    event.seq = Seq(sql_.next_value());
    event.id = EventId(ids_.next());
    event.aggregate = given.aggregate;
    event.type = given.type;
    event.payload = given.payload;
    event.available_at = given.available_at;
    event.created_at = now;
    history_.note("xid {} draws {}", xid, event.seq.value());
  }
  writers_.push_back(std::move(writer));
}

void EventLog::lock(TransactionId transaction, const Aggregate& aggregate) {
  auto& wanted = locks_[aggregate];
  while (sql_.acquire(transaction, wanted, LockMode::exclusive) == SqlStatus::waits) {
    const auto holder =
        std::ranges::find(writers_, wanted.holders.front().first, &Writer::transaction);
    commit(std::move(*holder));
    writers_.erase(holder);
  }
}

void EventLog::end_writer(Choices& choices) {
  auto writer = choices.take_from(writers_);
  choices.chance(15) ? sql_.roll_back(writer.transaction) : commit(std::move(writer));
}

void EventLog::commit(Writer writer) {
  sql_.commit(writer.transaction);
  for (auto& event : writer.events) {
    xids_[event.seq.value()] = sql_.xid(writer.transaction);
    const auto slot = event.aggregate ? slot_of(*event.aggregate) : slot_of(event.id);
    auto& row = tables_.events()[event.seq];
    row.partition = Partition(slot % static_cast<std::int32_t>(tables_.partitions().size()));
    row.event = std::make_shared<const Event>(std::move(event));
  }
}

// The store in memory finds all that is wanted; what the position hides is taken out again.
ClaimedBatch EventLog::claim(ClaimRequest request) {
  const auto position = postgres::decode_earliest(request.after).value();
  const auto settled = postgres::decode_earliest(request.settled).value();
  request.after = {ReadMark()};
  const auto max_events = std::exchange(request.limit, std::numeric_limits<std::size_t>::max());
  const auto bytes = std::exchange(request.bytes, std::numeric_limits<std::size_t>::max());
  auto batch = store_.claim(request, no_wait_).value();
  auto& events = batch.events;
  const auto seq_of = [](const ClaimedEvent& row) { return row.event->seq.value(); };
  const auto is_behind = [&](const postgres::ReadPosition& mark, const ClaimedEvent& row) {
    return seq_of(row) <= mark.seq && !is_late(mark, seq_of(row), xids_.at(seq_of(row)));
  };
  for (const auto& row : events) {
    if (is_behind(settled, row)) history_.violate("G2", "event {} was passed over", seq_of(row));
  }
  std::erase_if(events, [&](const ClaimedEvent& row) { return is_behind(position, row); });
  if (!events.empty() && seq_of(events.front()) <= position.seq) {
    history_.reach(Situation::late_commit_claimed);
  }

  postgres::ReadStep step{snapshot_of(sql_), sql_.next_xid(),
                          xids_.empty() ? 0 : xids_.rbegin()->first, std::nullopt};
  const auto limit = std::min(max_events, events_within(events, bytes));
  batch.more = events.size() > limit;
  if (batch.more) {
    const auto last_taken = seq_of(events[limit - 1]);
    step.last_seq = std::max(position.seq, last_taken);
    if (seq_of(events[limit]) <= position.seq) step.late_up_to = last_taken;
    events.resize(limit);
  }
  batch.mark = postgres::encode_mark(postgres::advance(position, step, {"1", 1}));
  return batch;
}

}  // namespace postrider::simulation
