#include "store/sql/outbox/owed_events.hpp"

#include <algorithm>
#include <bit>
#include <limits>
#include <optional>
#include <set>

#include "base/try.hpp"
#include "store/sql/rows.hpp"
#include "values/owed_deliveries.hpp"

namespace postrider::store {
namespace {

constexpr auto owed_row_span = OwedChange::numbers_per_row;

AnyQuery on_owed_row(Session& session, std::string_view statement,
                     const OwedChanges::key_type& row) {
  auto query = session.named(statement);
  query.bind(":route", row.first).bind(":first_seq", row.second);
  return query;
}

class OwedPageReader {
 public:
  OwedPageReader(Connection& connection, const HeldRequest& request, const OwedRequest& owed,
                 const EventsBySeq& read_events)
      : connection_(connection),
        request_(request),
        owed_(owed),
        read_events_(read_events),
        limit_(std::max<std::size_t>(request.limit, 1)) {}

  Result<HeldBatch> read(Deadline deadline) {
    POSTRIDER_TRY(find_numbers());
    if (seqs_.empty()) return HeldBatch();
    const auto share = request_.bytes / seqs_.size();
    auto events = POSTRIDER_TRY(read_events_(seqs_, static_cast<std::int64_t>(share)));
    std::erase_if(events,
                  [&](const SizedEvent& each) { return has_reused_number(*each.claimed.event); });
    POSTRIDER_TRY(forget_missing(events, deadline));
    POSTRIDER_TRY(fetch_large(take(std::move(events), share)));
    POSTRIDER_TRY(set_delays());
    return std::move(batch_);
  }

 private:
  /// All bits have to come from one snapshot, or an event could appear without its predecessor. So
  /// a read that finds too few is repeated with more rows, and not continued.
  Result<void> find_numbers() {
    auto rows = static_cast<std::int64_t>(limit_ + owed_.skipped.size()) / owed_row_span + 2;
    for (;; rows *= 4) {
      POSTRIDER_TRY(read_bits(rows));
      if (std::ssize(newest_at_) < rows || seqs_.size() > limit_) break;
    }
    for (const auto seq : owed_.unsettled)
      add_number(seq);
    std::ranges::sort(seqs_);
    seqs_.erase(std::unique(seqs_.begin(), seqs_.end()), seqs_.end());
    if (seqs_.size() <= limit_) return {};
    seqs_.resize(limit_);
    batch_.more_after = Seq(seqs_.back());
    return {};
  }

  Result<void> read_bits(std::int64_t max_rows) {
    seqs_.clear();
    newest_at_.clear();
    auto rows = connection_.named("owed_blocks");
    rows.bind(":route", owed_.route).bind(":limit", max_rows);
    rows.bind(":first_seq", owed_row_of(request_.after.value() + 1));
    while (rows.next()) {
      const auto first = rows.integer(0);
      newest_at_[first] = rows.time(2).value_or(in_storable_years(Timestamp::max()));
      for (auto bits = static_cast<std::uint64_t>(rows.integer(1) & OwedChange::all_bits);
           bits != 0; bits &= bits - 1)
        add_number(Seq(first + std::countr_zero(bits)));
    }
    return rows.result();
  }

  void add_number(Seq seq) {
    if (seq > request_.after && !std::ranges::binary_search(owed_.skipped, seq))
      seqs_.push_back(seq.value());
  }

  [[nodiscard]] bool is_stored(Seq seq) const {
    return !std::ranges::binary_search(owed_.unsettled, seq) &&
           newest_at_.contains(owed_row_of(seq.value()));
  }

  [[nodiscard]] bool has_reused_number(const Event& event) const {
    return is_stored(event.seq) &&
           in_storable_years(event.created_at) > newest_at_.at(owed_row_of(event.seq.value()));
  }

  Result<void> forget_missing(const std::vector<SizedEvent>& events, Deadline deadline) {
    if (events.size() == seqs_.size()) return {};
    const auto number = [](const SizedEvent& each) { return each.claimed.event->seq.value(); };
    OwedChanges changes;
    for (const auto seq : seqs_) {
      if (!is_stored(Seq(seq)) || std::ranges::binary_search(events, seq, {}, number)) continue;
      changes[{owed_.route, owed_row_of(seq)}].kept &= ~owed_bit_of(seq);
      ++batch_.missing;
    }
    return connection_.write(deadline, [&]() -> Result<void> {
      for (const auto& change : changes) {
        auto row = on_owed_row(connection_, "owed_clear_missing", change.first);
        row.bind(":kept", change.second.kept)
            .bind(":newest_at", newest_at_.at(change.first.second));
        POSTRIDER_TRY(row.run_queued());
        POSTRIDER_TRY(on_owed_row(connection_, "owed_delete_empty", change.first).run_queued());
      }
      return {};
    });
  }

  /// Takes what fits into the page, and returns the numbers of those that lack their payload.
  std::vector<std::int64_t> take(std::vector<SizedEvent> events, std::size_t share) {
    const std::set partitions(request_.partitions.begin(), request_.partitions.end());
    std::vector<std::int64_t> large;
    std::size_t bytes = 0;
    for (auto& each : events) {
      if (!partitions.contains(each.claimed.partition)) continue;
      const auto seq = each.claimed.event->seq.value();
      bytes += each.bytes;
      if (bytes > request_.bytes && !batch_.events.empty()) {
        batch_.more_after = Seq(seq - 1);
        break;
      }
      if (each.bytes > share) large.push_back(seq);
      batch_.events.push_back({std::move(each.claimed), {}});
    }
    return large;
  }

  Result<void> fetch_large(const std::vector<std::int64_t>& large) {
    if (large.empty()) return {};
    auto whole = POSTRIDER_TRY(read_events_(large, std::numeric_limits<std::int64_t>::max()));
    const auto number = [](const HeldEvent& each) { return each.claimed.event->seq.value(); };
    std::erase_if(batch_.events, [&](const HeldEvent& each) {
      return std::ranges::binary_search(large, number(each));
    });
    for (auto& each : whole)
      batch_.events.push_back({std::move(each.claimed), {}});
    std::ranges::sort(batch_.events, {}, number);
    return {};
  }

  Result<void> set_delays() {
    auto known_time = request_.now;
    for (auto& each : batch_.events) {
      const auto& available_at = each.claimed.event->available_at;
      each.claimed.delay.reset();
      if (!available_at) continue;
      const auto now = POSTRIDER_TRY(connection_.now(known_time));
      known_time = now;
      if (*available_at > now) each.claimed.delay = until(*available_at, now);
    }
    return {};
  }

  Connection& connection_;
  const HeldRequest& request_;
  const OwedRequest& owed_;
  const EventsBySeq& read_events_;
  std::size_t limit_;
  std::vector<std::int64_t> seqs_;
  std::map<std::int64_t, Timestamp> newest_at_;  // by the first number of each row
  HeldBatch batch_;
};

}  // namespace

OwedChanges owed_changes(const SettleRequest& request, std::vector<Seq> stale) {
  std::ranges::sort(stale);
  OwedChanges changes;
  for (const auto& event : request.owed) {
    if (std::ranges::binary_search(stale, event.seq)) continue;
    auto& change = changes[{event.route, owed_row_of(event.seq.value())}];
    change.added |= owed_bit_of(event.seq.value());
    change.newest_at = std::max(change.newest_at, in_storable_years(event.created_at));
  }
  for (const auto& event : request.cleared)
    changes[{event.route, owed_row_of(event.seq.value())}].kept &= ~owed_bit_of(event.seq.value());
  return changes;
}

Result<void> apply_owed_changes(Session& session, const OwedChanges& changes) {
  for (const auto& [row, change] : changes) {
    if (change.added != 0) {
      auto adding = on_owed_row(session, "owed_add", row);
      POSTRIDER_TRY(
          adding.bind(":bits", change.added).bind(":newest_at", change.newest_at).run_queued());
    }
    if (change.kept == OwedChange::all_bits) continue;
    POSTRIDER_TRY(on_owed_row(session, "owed_clear", row).bind(":kept", change.kept).run_queued());
    POSTRIDER_TRY(on_owed_row(session, "owed_delete_empty", row).run_queued());
  }
  return {};
}

Result<HeldBatch> read_owed_events(Connection& connection, const HeldRequest& request,
                                   const EventsBySeq& read_events, Deadline deadline) {
  if (!request.owed || request.partitions.empty()) return HeldBatch();
  POSTRIDER_TRY(connection.ready(deadline));
  return OwedPageReader(connection, request, *request.owed, read_events).read(deadline);
}

}  // namespace postrider::store
