#include "store/postgres/outbox/postgres_claim.hpp"

#include <algorithm>
#include <cstdint>
#include <span>
#include <utility>

#include "base/try.hpp"
#include "store/postgres/connection/postgres_dead_entries.hpp"
#include "store/postgres/connection/postgres_rows.hpp"
#include "values/event_bytes.hpp"

namespace postrider::store::postgres {
namespace {

constexpr int seq_column = 0;
constexpr int left_out_column = 13;

/// Numbers that one look passes, some 50 ms of rows that are routed or belong to others.
constexpr std::int64_t look_span = 100'000;
/// Then the call returns how far it has come, so that leases are renewed while history is passed.
constexpr int most_looks = 10;
/// No caller asks for more; a bound for the parameter.
constexpr std::size_t most_events = 1'000'000;

std::int64_t last_seq_of(const Rows& rows, int taken, std::int64_t without_any) {
  return taken == 0 ? without_any : rows.integer(taken - 1, seq_column);
}

}  // namespace

HeadKeys::HeadKeys() : keys_{std::string(global_ordering_key)} {}

void HeadKeys::add(const Event& event) {
  if (event.aggregate) keys_.insert(aggregate_key(*event.aggregate));
}

void HeadKeys::keep_only(const std::set<std::string>& wanted) {
  std::erase_if(keys_, [&](const std::string& key) { return !wanted.contains(key); });
}

Result<std::vector<OpenHead>> list_heads(PostgresConnection& connection, const HeadKeys& keys,
                                         Deadline deadline) {
  Call call{"heads_list"};
  call.parameters.texts(std::vector<std::string>(keys.keys().begin(), keys.keys().end()));
  const auto results = connection.read(std::vector{std::move(call)}, deadline);
  if (!results) return results.error();
  const auto& rows = results->front();
  std::vector<OpenHead> heads;
  for (int row = 0; row < rows.size(); ++row) {
    heads.push_back({std::string(rows.text(row, 0)), std::string(rows.text(row, 1))});
  }
  return heads;
}

Call HeadProbe::call() const {
  return {system_clock().steady() < assumed_until_ ? "heads_assumed" : "heads_exist"};
}

bool HeadProbe::heads_exist(const Rows& rows) {
  constexpr std::chrono::seconds assumed_for{10};
  if (rows.any_integer(0, 1) > max_dead_entries)
    assumed_until_ = system_clock().steady() + assumed_for;
  blocked_keys_.clear();
  for (int row = 0; row < rows.size() && !rows.is_null(row, 2); ++row)
    blocked_keys_.emplace(rows.text(row, 2));
  return rows.boolean(0, 0);
}

Result<std::vector<OpenHead>> HeadProbe::list(PostgresConnection& connection, HeadKeys keys,
                                              Deadline deadline) const {
  if (!blocked_keys_.empty()) keys.keep_only(blocked_keys_);
  if (keys.keys().empty()) return std::vector<OpenHead>();
  return list_heads(connection, keys, deadline);
}

Call lost_leases_call(const std::vector<Lease>& leases) {
  std::vector<std::int32_t> partitions;
  std::vector<std::int64_t> tokens;
  for (const auto& lease : leases) {
    partitions.push_back(lease.partition.value());
    tokens.push_back(lease.token.value());
  }
  Call call{"partitions_lost"};
  call.parameters.small_integers(partitions).integers(tokens);
  return call;
}

std::vector<Partition> lost_leases_in(const Rows& rows) {
  std::vector<Partition> lost;
  for (int row = 0; row < rows.size(); ++row)
    lost.emplace_back(rows.small_integer(row, 0));
  return lost;
}

ClaimReader::ClaimReader(PostgresConnection& connection, const ClaimRequest& request, bool& weighed,
                         HeadProbe& heads, PostgresSweptTable* tail)
    : connection_(connection),
      request_(request),
      weighed_(weighed),
      heads_(heads),
      tail_(tail),
      limit_(std::clamp<std::size_t>(request.limit, 1, most_events)),
      partition_bits_(partition_bits(request.partitions, connection.options().partitions)) {}

Result<ClaimedBatch> ClaimReader::read(Deadline deadline) {
  if (auto taken = take_marks(deadline); !taken) return taken.error();
  if (request_.expects_nothing && request_.after.size() == 1) {
    const bool is_unchanged = POSTRIDER_TRY(nothing_is_new(deadline));
    batch_.mark = request_.after.front();
    if (is_unchanged) return std::move(batch_);
  }
  for (int looks = 0; looks < most_looks; ++looks) {
    const auto look = this->look(deadline);
    if (!look) return look.error();
    batch_.more = *look != Look::exhausted;
    // What was read so far is good; whether there is more, the next call finds out.
    if (*look != Look::again || (!batch_.events.empty() && deadline.passed())) break;
  }
  weighed_ = met_large_;
  // Rows of an aggregate come in order in each look, and its late ones before its new ones.
  const auto earlier_seq = [](const auto& a, const auto& b) { return a.event->seq < b.event->seq; };
  if (!std::is_sorted(batch_.events.begin(), batch_.events.end(), earlier_seq)) {
    std::stable_sort(batch_.events.begin(), batch_.events.end(), earlier_seq);
  }
  batch_.mark = encode_mark(position_);
  if (heads_exist_) {
    HeadKeys keys;
    for (const auto& claimed : batch_.events)
      keys.add(*claimed.event);
    auto heads = heads_.list(connection_, std::move(keys), deadline);
    if (!heads) return heads.error();
    batch_.open_heads = std::move(heads).value();
  }
  return std::move(batch_);
}

Result<void> ClaimReader::take_marks(Deadline deadline) {
  std::optional<ServerIdentity> foreign;
  bool first = true;
  for (const auto& mark : request_.after) {
    auto position = decode_mark(mark);
    if (!position) return position.error();
    if (position->identity && *position->identity != connection_.identity()) {
      const auto last = connection_.read(std::vector<Call>{{"events_last_seq"}}, deadline);
      if (!last) return last.error();
      position = adopt(std::move(position).value(), last->front().integer(0, 0));
      if (position->identity->system != connection_.identity().system) {
        foreign = position->identity;
      }
    }
    furthest_ = std::max(furthest_, position->seq);
    position_ = first ? std::move(position).value() : earlier(std::move(position_), *position);
    first = false;
  }
  if (foreign) position_.identity = foreign;
  return {};
}

Result<bool> ClaimReader::nothing_is_new(Deadline deadline) {
  if (position_.identity != connection_.identity()) return false;
  Call call{"events_look"};
  call.parameters.integer(position_.seq).integer(INT64_MAX).time_if(request_.now);
  const auto results = POSTRIDER_TRY(connection_.read({&call, 1}, deadline));
  auto snapshot = POSTRIDER_TRY(parse_snapshot(results.front().text(0, 0)));
  const auto next = position_.in_flight.empty() ? 0 : position_.in_flight.back().last + 1;
  const ReadStep step{std::move(snapshot), next, results.front().integer(0, 2), std::nullopt};
  return advance(position_, step, connection_.identity()) == position_;
}

std::size_t ClaimReader::bytes_left() const {
  return request_.bytes - std::min(request_.bytes, bytes_);
}

Call ClaimReader::events_call(std::string_view statement, std::size_t bytes) const {
  Call call{statement};
  call.parameters.bytes(partition_bits_).small_integer(connection_.options().partitions);
  call.parameters.small_integer(static_cast<std::int32_t>(row_limit()));
  call.parameters.integer(static_cast<std::int64_t>(bytes)).integer(position_.seq);
  return call;
}

Call ClaimReader::late_call() const {
  std::vector<std::uint64_t> first;
  std::vector<std::uint64_t> last;
  std::vector<std::int64_t> floors;
  for (const auto& range : position_.in_flight) {
    first.push_back(range.first);
    last.push_back(range.last);
    floors.push_back(range.floor);
  }
  auto call = events_call("events_claim_late", bytes_left());
  call.parameters.integer(position_.floor).xids(first).xids(last).integers(floors);
  return call;
}

Call ClaimReader::fresh_call(std::int64_t ceiling) const {
  auto call = weighed_ ? events_call("events_claim_weighed", bytes_left())
                       : events_call("events_claim", bytes_left() / row_limit());
  call.parameters.integer(ceiling);
  return call;
}

Result<ClaimReader::Look> ClaimReader::look(Deadline deadline) {
  const auto ceiling = std::min(position_.seq, INT64_MAX - look_span) + look_span;
  const bool may_be_late = !position_.in_flight.empty();
  std::vector<Call> calls{{"events_look"}, fresh_call(ceiling)};
  calls[0].parameters.integer(position_.seq).integer(ceiling).time_if(request_.now);
  if (may_be_late) calls.push_back(late_call());
  const auto lost_at = calls.size();
  if (!request_.leases.empty()) calls.push_back(lost_leases_call(request_.leases));
  std::vector<Call> afterwards{{"session_next_xid"}, heads_.call()};
  if (tail_ != nullptr) {
    for (auto tail_calls = POSTRIDER_TRY(tail_->tail_calls()); auto& call : tail_calls)
      afterwards.push_back(std::move(call));
  }
  const auto results = connection_.read_snapshot(std::move(calls), afterwards, deadline);
  if (!results) return results.error();
  const auto& seen = results->front();
  const auto later = std::span(*results).last(afterwards.size());
  auto snapshot = parse_snapshot(seen.text(0, 0));
  if (!snapshot) return snapshot.error();
  now_ = seen.time(0, 1);
  heads_exist_ = heads_.heads_exist(later[1]) || heads_exist_;
  if (tail_ != nullptr) tail_->take_tail(later.subspan(2));

  const auto next = next_xid(*snapshot, later[0].small_integer(0, 0));
  ReadStep step{std::move(snapshot).value(), next, position_.seq, std::nullopt};
  if (may_be_late) {
    const auto& late = results->at(2);
    if (const int taken = take(late); taken < late.size())
      step.late_up_to = last_seq_of(late, taken, 0);
  }
  // No row after a late one that was left may be taken: it could be of the same aggregate.
  const auto look = step.late_up_to ? Look::filled
                                    : take_fresh(results->at(1), seen.integer(0, 2), ceiling, step);
  position_ = advance(position_, step, connection_.identity());
  if (!request_.leases.empty() && !batch_.events.empty())
    batch_.lost = lost_leases_in(results->at(lost_at));
  return look;
}

ClaimReader::Look ClaimReader::take_fresh(const Rows& rows, std::int64_t reach,
                                          std::int64_t ceiling, ReadStep& step) {
  const int taken = take(rows);
  if (taken == rows.size()) {
    step.last_seq = reach < ceiling ? std::max(reach, furthest_) : reach;
    return reach < ceiling ? Look::exhausted : Look::again;
  }
  step.last_seq = last_seq_of(rows, taken, position_.seq);
  // A payload over its share: the same rows once more, by weight.
  const bool turns = !weighed_ && !rows.is_null(taken, left_out_column) && row_limit() > 1;
  weighed_ = weighed_ || turns;
  return turns ? Look::again : Look::filled;
}

int ClaimReader::take(const Rows& rows) {
  batch_.events.reserve(batch_.events.size() + static_cast<std::size_t>(rows.size()));
  for (int row = 0; row < rows.size(); ++row) {
    const bool left_out = !rows.is_null(row, left_out_column);
    met_large_ = met_large_ || left_out;
    if (left_out || batch_.events.size() == limit_) return row;
    auto columns = read_event_columns(rows, row, 0);
    const auto length = content_bytes(*columns.event);
    met_large_ = met_large_ || length > bytes_left() / (limit_ + 1);
    if (!batch_.events.empty() && length > bytes_left()) return row;
    bytes_ += length;
    batch_.events.push_back(
        claimed_event(std::move(columns), now_, connection_.options().partitions));
  }
  return rows.size();
}

}  // namespace postrider::store::postgres
