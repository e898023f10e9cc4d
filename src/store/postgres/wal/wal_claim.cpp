#include "store/postgres/wal/wal_claim.hpp"

#include <algorithm>
#include <unordered_set>
#include <utility>

#include "store/postgres/outbox/postgres_claim.hpp"
#include "store/postgres/outbox/postgres_read_mark.hpp"
#include "values/event_bytes.hpp"

namespace postrider::store::postgres {
namespace {

/// The log names the lower half of an xid, which is never 2^31 away from the snapshot.
bool is_visible(std::uint32_t xid, const Snapshot& snapshot) {
  const auto ago = static_cast<std::int32_t>(static_cast<std::uint32_t>(snapshot.xmax) - xid);
  return ago > 0 && !std::ranges::binary_search(snapshot.in_progress,
                                                snapshot.xmax - static_cast<std::uint64_t>(ago));
}

class StreamReader {
 public:
  StreamReader(PostgresConnection& connection, WalLedger& ledger, HeadProbe& heads, StreamRole role,
               const ClaimRequest& request)
      : connection_(connection), ledger_(ledger), heads_(heads), role_(role), request_(request) {}

  Result<StreamClaim> read(std::deque<WalRecord>& records, Deadline deadline) {
    if (auto asked = ask_table(next_seqs(records), deadline); !asked) return asked.error();
    const auto take_record = [this](auto& record) { return take(record); };
    while (!records.empty() && std::visit(take_record, records.front()))
      records.pop_front();
    std::ranges::sort(claim_.batch.events, {}, [](const auto& one) { return one.event->seq; });
    if (auto found = find_heads(deadline); !found) return found.error();
    return std::move(claim_);
  }

 private:
  [[nodiscard]] std::vector<std::int64_t> next_seqs(const std::deque<WalRecord>& records) const {
    std::vector<std::int64_t> seqs;
    std::size_t bytes = 0;
    for (const auto& record : records) {
      const auto* const insert = std::get_if<WalInsert>(&record);
      if (insert == nullptr) continue;
      bytes += content_bytes(*insert->columns.event);
      if (!seqs.empty() && (seqs.size() >= request_.limit || bytes > request_.bytes)) break;
      seqs.push_back(insert->columns.event->seq.value());
    }
    return seqs;
  }

  Result<void> ask_table(const std::vector<std::int64_t>& seqs, Deadline deadline) {
    if (seqs.empty()) return {};
    std::vector<Call> calls = {{"wal_snapshot"}, {"wal_pending"}, heads_.call()};
    calls[0].parameters.time_if(request_.now);
    calls[1].parameters.integers(seqs);
    const bool is_fenced = role_ == StreamRole::leads && !request_.leases.empty();
    if (is_fenced) calls.push_back(lost_leases_call(request_.leases));
    const auto results = connection_.read(calls, deadline);
    if (!results) return results.error();
    auto snapshot = parse_snapshot(results->at(0).text(0, 0));
    if (!snapshot) return snapshot.error();
    snapshot_ = std::move(snapshot).value();
    now_ = results->at(0).time(0, 1);
    const auto ids = uuids_in(results->at(1), 0);
    pending_.insert(ids.begin(), ids.end());
    heads_exist_ = heads_.heads_exist(results->at(2));
    if (is_fenced) claim_.batch.lost = lost_leases_in(results->back());
    checked_ = seqs.size();
    return {};
  }

  // Each returns false when the record has to stay for a later claim.
  bool take(WalBoundary boundary) {
    ledger_.pass(boundary);
    return true;
  }

  bool take(WalTruncate) {
    claim_.truncated = true;
    return true;
  }

  bool take(WalInsert& insert) {
    if (checked_ == 0) return false;
    --checked_;
    const auto seq = insert.columns.event->seq;
    const bool unread =
        pending_.contains(insert.columns.event->id.value()) && !ledger_.is_open(seq);
    claim_.waiting = !is_visible(insert.xid, snapshot_) || (unread && role_ == StreamRole::follows);
    if (claim_.waiting) return false;
    if (unread) {
      auto event = claimed_event(std::move(insert.columns), now_, connection_.options().partitions);
      ledger_.hand_out(seq, event.partition);
      claim_.batch.events.push_back(std::move(event));
    }
    ledger_.pass(seq);
    return true;
  }

  Result<void> find_heads(Deadline deadline) {
    if (!heads_exist_ || claim_.batch.events.empty()) return {};
    HeadKeys keys;
    for (const auto& claimed : claim_.batch.events)
      keys.add(*claimed.event);
    auto heads = heads_.list(connection_, std::move(keys), deadline);
    if (!heads) return heads.error();
    claim_.batch.open_heads = std::move(heads).value();
    return {};
  }

  PostgresConnection& connection_;
  WalLedger& ledger_;
  HeadProbe& heads_;
  const StreamRole role_;
  const ClaimRequest& request_;
  std::size_t checked_ = 0;  // inserts still to come that the table was asked about
  Snapshot snapshot_;
  Timestamp now_;
  std::unordered_set<Uuid> pending_;
  bool heads_exist_ = false;
  StreamClaim claim_;
};

}  // namespace

Result<StreamClaim> claim_from_stream(PostgresConnection& connection,
                                      std::deque<WalRecord>& records, WalLedger& ledger,
                                      HeadProbe& heads, StreamRole role,
                                      const ClaimRequest& request, Deadline deadline) {
  return StreamReader(connection, ledger, heads, role, request).read(records, deadline);
}

}  // namespace postrider::store::postgres
