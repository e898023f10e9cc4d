#include "store/mariadb/outbox/mariadb_claim.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "base/try.hpp"
#include "store/common/lost_leases.hpp"
#include "store_mariadb_sql.hpp"

namespace postrider::store::mariadb {
namespace {

namespace statements = sql::store_mariadb;

// Columns of events_claim before those of the event.
constexpr int part_column = 0;
constexpr int wanted_column = 1;
constexpr int length_column = 2;
constexpr int event_column = 3;

constexpr int server_part = 0;
constexpr int late_part = 1;

constexpr std::size_t least_rows = 256;
/// No caller asks for more; a bound for the statement.
constexpr std::size_t most_events = 1'000'000;
/// Ranges that one call may give up, a round trip each: a claim stays short.
constexpr int most_probes = 16;
/// Then a call returns how far it has come, so that leases are renewed while history is passed.
constexpr int max_looks = 100;

}  // namespace

std::string missing_condition(const ReadPosition& position) {
  if (position.missing.empty()) return "FALSE";
  std::string condition = "(";
  for (const auto& missing : position.missing) {
    if (condition.size() > 1) condition += " OR ";
    fmt::format_to(std::back_inserter(condition), "e.seq BETWEEN {} AND {}", missing.first,
                   missing.last);
  }
  return condition += ')';
}

ClaimReader::ClaimReader(MariadbConnection& connection, const ClaimRequest& request,
                         MariadbSweptTable* tail)
    : connection_(connection),
      request_(request),
      tail_(tail),
      limit_(std::clamp<std::size_t>(request.limit, 1, most_events)),
      partitions_(numbers_of(request.partitions)),
      interleaved_(connection.mysql() && connection.peers().may_write()) {}

Result<ClaimedBatch> ClaimReader::read(Deadline deadline) {
  auto earliest = decode_earliest(request_.after);
  if (!earliest) return earliest.error();
  position_ = std::move(earliest).value();
  if (interleaved_) {
    const auto settled = decode_earliest(request_.settled);
    if (!settled) return settled.error();
    join_across_settled(position_, *settled);
  }
  auto last = Look::again;
  if (request_.expects_nothing) {
    const bool has_unread = POSTRIDER_TRY(has_unread_rows());
    if (!has_unread) last = Look::exhausted;
  }
  while (last == Look::again && looks_ < max_looks) {
    const auto look = this->look();
    if (!look) return look.error();
    last = *look;
    batch_.more = last != Look::exhausted;
    // What was read so far is good; whether there is more, the next call finds out.
    if (!batch_.events.empty() && deadline.passed()) break;
  }
  if (auto fetched = fetch_large(); !fetched) return fetched.error();
  if (auto done = give_up_missing(); !done) return done.error();
  forget_beyond_bound(position_);
  batch_.mark = encode_mark(position_);
  POSTRIDER_TRY(take_checks());
  return std::move(batch_);
}

Result<bool> ClaimReader::has_unread_rows() {
  if (position_.missing.empty()) {
    auto last = connection_.query(statements::events_last_seq);
    if (!last.next()) return last.result().error();
    return last.integer(0) > position_.seq;
  }
  auto row = connection_.query(statements::events_any_unread);
  row.bind(":position", position_.seq).bind_sql(":missing", missing_condition(position_));
  bind_late_index(row);
  if (!row.next()) return row.result().error();
  now_ = request_.now.value_or(row.time(0).value_or(Timestamp()));
  return row.integer(1) != 0;
}

Result<void> ClaimReader::queue_checks() {
  if (!request_.leases.empty())
    tokens_.emplace(connection_.query(statements::partitions_tokens)).queue_read();
  blocked_route_.emplace(MariadbOpenRows(connection_).blocked_route_after("")).queue_read();
  return tail_ != nullptr ? tail_->queue_tail() : Result<void>();
}

Result<void> ClaimReader::take_checks() {
  if (tokens_) {
    PartitionTokens tokens;
    while (tokens_->next())
      tokens.emplace(tokens_->integer(0), tokens_->integer(1));
    POSTRIDER_TRY(tokens_->result());
    batch_.lost = lost_leases(request_.leases, tokens);
  }
  if (!blocked_route_) return {};
  HeadKeys keys;
  for (const auto& claimed : batch_.events)
    keys.add(*claimed.event);
  batch_.open_heads =
      POSTRIDER_TRY(MariadbOpenRows(connection_).open_heads(keys, *std::move(blocked_route_)));
  return {};
}

/// One more than fits tells whether there is more. Once rows of others have filled a look, the next
/// one is not smaller than is worth a round trip.
std::int64_t ClaimReader::row_limit() const {
  const auto fits = limit_ - batch_.events.size() + 1;
  return static_cast<std::int64_t>(looks_ == 0 ? fits : std::max(fits, least_rows));
}

std::int64_t ClaimReader::now_ms() const {
  return std::chrono::duration_cast<milliseconds>(now_.time_since_epoch()).count();
}

MariadbQuery ClaimReader::claim_query() {
  const auto left = request_.bytes - std::min(request_.bytes, bytes_);
  const auto share = static_cast<std::int64_t>(left) / row_limit();
  auto rows = connection_.query(statements::events_claim);
  rows.bind(":share", share).bind(":limit", row_limit()).bind(":position", position_.seq);
  rows.bind_list(":partitions", partitions_);
  rows.bind(":partition_count", std::int64_t{connection_.options().partitions});
  rows.bind_sql(":missing", missing_condition(position_));
  if (request_.now) rows.bind(":now", *request_.now);
  bind_late_index(rows);
  return rows;
}

void ClaimReader::bind_late_index(MariadbQuery& rows) const {
  rows.bind_sql(":interleaved", interleaved_ ? "TRUE" : "FALSE");
  rows.bind_sql(":index", interleaved_ ? connection_.names().prefix + "outbox_events_unrouted_idx"
                                       : "PRIMARY");
}

/// Late rows come before new ones, and their numbers are lower: an aggregate's rows stay in order.
Result<ClaimReader::Look> ClaimReader::look() {
  const auto most = row_limit();
  auto rows = claim_query();
  rows.queue_read();
  POSTRIDER_TRY(queue_checks());
  ++looks_;
  std::int64_t late = 0;
  std::int64_t fresh = 0;
  std::int64_t step = 1;
  bool full = false;
  while (!full && rows.next()) {
    const auto part = rows.integer(part_column);
    const auto seq = rows.integer(event_column);
    if (part == server_part) {
      now_ = rows.time(event_column + event_created_column).value_or(Timestamp());
      if (!interleaved_) step = rows.integer(length_column);
      continue;
    }
    // No row behind one that was left may be taken: it could be of the same aggregate.
    full = rows.integer(wanted_column) != 0 && !take(rows);
    if (full) break;
    ++(part == late_part ? late : fresh);
    if (part == late_part) {
      take_found(position_, seq, step);
    } else if (interleaved_ && rows.integer(wanted_column) == 0) {
      pass_over(position_, seq, now_ms());
    } else {
      go_on_to(position_, seq, now_ms(), step);
    }
  }
  if (auto read = rows.result(); !read) return read.error();
  if (full) return Look::filled;
  return late < most && fresh < most ? Look::exhausted : Look::again;
}

bool ClaimReader::take(const MariadbQuery& row) {
  const auto length = static_cast<std::size_t>(row.integer(length_column));
  const std::size_t left = request_.bytes - std::min(request_.bytes, bytes_);
  if (batch_.events.size() == limit_ || (!batch_.events.empty() && length > left)) return false;
  if (row.is_null(event_column + event_payload_column) &&
      row.is_null(event_column + event_headers_column) && length > 0) {
    large_.push_back(row.integer(event_column));
  }
  bytes_ += length;
  batch_.events.push_back(claimed_event(row, event_column, now_, connection_.options().partitions));
  return true;
}

/// Rows of events never change, so they are the same in a later snapshot; one that is not there any
/// more was purged, and so settled by somebody else.
Result<void> ClaimReader::fetch_large() {
  if (large_.empty()) return {};
  auto rows = connection_.query(statements::events_get);
  rows.bind_list(":seqs", large_);
  std::map<std::int64_t, ClaimedEvent> whole;
  while (rows.next()) {
    whole.emplace(rows.integer(0), claimed_event(rows, 0, now_, connection_.options().partitions));
  }
  if (auto read = rows.result(); !read) return read.error();
  for (auto& claimed : batch_.events) {
    const auto found = whole.find(claimed.event->seq.value());
    if (found != whole.end()) claimed = std::move(found->second);
  }
  std::erase_if(batch_.events, [&](const ClaimedEvent& claimed) {
    const auto seq = claimed.event->seq.value();
    return !whole.contains(seq) && std::find(large_.begin(), large_.end(), seq) != large_.end();
  });
  return {};
}

Result<void> ClaimReader::give_up_missing() {
  const auto patience = (interleaved_ ? gap_grace : patience_for(position_)).count();
  int probes = 0;
  for (auto range = position_.missing.begin(); range != position_.missing.end();) {
    const bool old = now_ms() - range->since_ms >= patience;
    if (!old || probes == most_probes) {
      ++range;
      continue;
    }
    ++probes;
    const auto given_up = can_be_given_up(*range);
    if (!given_up) return given_up.error();
    range = *given_up ? position_.missing.erase(range) : range + 1;
  }
  return {};
}

/// Not while a row is there, which the next look reads, or while somebody holds a lock on one.
Result<bool> ClaimReader::can_be_given_up(const Missing& missing) {
  auto rows = connection_.query(statements::events_probe);
  rows.bind(":first", missing.first).bind(":last", missing.last);
  bind_late_index(rows);
  const bool found = rows.next() && !interleaved_;  // A joined range covers unwanted rows.
  if (auto read = rows.result(); !read) {
    if (read.error().code == ErrorCode::busy) return false;
    return read.error();
  }
  return !found;
}

}  // namespace postrider::store::mariadb
