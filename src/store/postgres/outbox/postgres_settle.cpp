#include "store/postgres/outbox/postgres_settle.hpp"

#include <algorithm>
#include <bit>
#include <charconv>
#include <iterator>
#include <tuple>
#include <unordered_set>
#include <utility>

#include "base/assert.hpp"
#include "store/common/durations_codec.hpp"
#include "store/common/finders/deferred_jobs.hpp"
#include "store/common/hooks_codec.hpp"
#include "store/postgres/connection/postgres_rows.hpp"
#include "store/postgres/outbox/postgres_read_mark.hpp"
#include "store/sql/outbox/owed_events.hpp"
#include "store/sql/outbox/route_leases.hpp"
#include "values/subscriber.hpp"

namespace postrider::store::postgres {
namespace {

std::optional<std::int64_t> value_of(const std::optional<Seq>& seq) {
  if (!seq) return std::nullopt;
  return seq->value();
}

template <class Id>
std::optional<Uuid> uuid_of(const std::optional<Id>& id) {
  if (!id) return std::nullopt;
  return id->value();
}

std::optional<std::string_view> view_of(const std::optional<std::string>& text) {
  if (!text) return std::nullopt;
  return std::string_view(*text);
}

using NewRows = std::vector<const NewDelivery*>;

/// One array per column, in the order of the rows.
template <class Row, class Get>
auto column(const std::vector<Row>& rows, Get get) {
  std::vector<decltype(get(rows.front()))> values;
  values.reserve(rows.size());
  for (const auto& row : rows)
    values.push_back(get(row));
  return values;
}

template <class Get>
auto column(const NewRows& rows, Get get) {
  std::vector<decltype(get(*rows.front()))> values;
  values.reserve(rows.size());
  for (const auto* row : rows)
    values.push_back(get(*row));
  return values;
}

/// An empty key is none.
std::optional<std::string_view> key_of(const std::string& key) {
  if (key.empty()) return std::nullopt;
  return std::string_view(key);
}

/// What new rows and changed ones have in common, from dispatch_id on.
template <class Rows>
void add_result_columns(Parameters& parameters, const Rows& rows) {
  parameters.optional_uuids(column(rows, [](const auto& row) { return uuid_of(row.dispatch_id); }));
  parameters.integers(
      column(rows, [](const auto& row) { return std::int64_t{row.available_in.count()}; }));
  parameters.texts(column(rows, [](const auto& row) { return row.failure_code; }));
  parameters.texts(column(rows, [](const auto& row) { return row.failure_detail; }));
  parameters.booleans(column(rows, [](const auto& row) { return row.ambiguous; }));
}

/// Whether a job has a unique key, or two routes make the same job of one event.
bool may_conflict(const NewRows& jobs) {
  if (std::ranges::any_of(jobs,
                          [](const auto* row) { return !row->job->policy.unique_key.empty(); }))
    return true;
  auto identities = column(jobs, [](const NewDelivery& row) {
    const auto& policy = row.job->policy;
    return std::tuple(row.event_seq, std::string_view(policy.job), std::string_view(policy.queue));
  });
  std::ranges::sort(identities);
  return std::ranges::adjacent_find(identities) != identities.end();
}

std::string_view statement_of(Mark mark) {
  if (mark == Mark::cursor) return "events_insert_ranges";
  return mark == Mark::delete_row ? "events_delete_routed" : "events_set_routed";
}

class Settling {
 public:
  Settling(PostgresConnection& connection, const SettleRequest& request, Mark mark)
      : connection_(connection), request_(request), mark_(mark) {}

  Result<SettleResult> run(Deadline deadline) {
    if (auto made = make_calls(); !made) return made.error();
    const auto results = connection_.write(calls_, deadline);
    if (results) return read_results(*results);
    if (expects_no_conflict_ && results.error().code == ErrorCode::already_exists) {
      Settling again(connection_, request_, mark_);
      again.has_met_conflict_ = true;
      return again.run(deadline);
    }
    if (results.error().native_code != lease_lost_state) return results.error();
    return SettleResult{lost_partitions(), {}, {}};
  }

 private:
  Result<void> make_calls() {
    add_fence();
    add_route_fences();
    add_owed();
    for (const auto& row : request_.deliveries)
      (row.job ? jobs_ : deliveries_).push_back(&row);
    if (!request_.deliveries.empty()) add_displaced();
    if (!deliveries_.empty()) add_deliveries();
    if (!jobs_.empty()) add_jobs();
    if (!request_.released.empty()) {
      add("deliveries_release");
      calls_.back().parameters.uuids(
          column(request_.released, [](const auto& id) { return id.value(); }));
    }
    if (!request_.routed.empty()) add_routed();
    if (!request_.updates.empty()) add_updates();
    if (mark_ == Mark::delete_row) add_completed();
    if (!request_.stopped_routes.empty()) add_stopped_routes();
    if (!request_.throttles.empty()) add_throttles();
    if (!request_.suspicions.empty()) add_suspicions();
    return request_.mark ? add_mark() : Result<void>();
  }

  std::size_t add(std::string_view statement) {
    calls_.push_back({statement});
    return calls_.size() - 1;
  }

  [[nodiscard]] std::vector<std::int32_t> partitions() const {
    return column(partition_leases(), [](const auto& lease) { return lease.partition.value(); });
  }

  [[nodiscard]] std::vector<Lease> partition_leases() const {
    auto leases = request_.leases;
    std::erase_if(leases, [](const Lease& lease) { return !lease.route.empty(); });
    return leases;
  }

  void add_fence() {
    add("partitions_fence");
    auto& parameters = calls_.back().parameters;
    parameters.small_integers(partitions());
    parameters.integers(
        column(partition_leases(), [](const auto& lease) { return lease.token.value(); }));
    parameters.boolean(request_.mark.has_value() || !request_.suspicions.empty() ||
                       mark_ == Mark::cursor);
  }

  void add_route_fences() {
    const auto& changes = request_.suspicions;
    for (const auto& lease : route_leases_in(request_.leases)) {
      add("settle_fence_route");
      calls_.back()
          .parameters.text(lease.route)
          .integer(lease.token.value())
          .small_integer(lease.partition.value());
      const auto change =
          std::ranges::find(changes, lease.partition, &PartitionSuspicion::partition);
      if (change == changes.end()) continue;
      add("settle_route_suspicion");
      auto& parameters = calls_.back().parameters;
      parameters.text(lease.route).small_integer(change->suspicion.crashes);
      const auto& probe = change->suspicion.probe_seq;
      probe ? parameters.integer(probe->value()) : parameters.null();
    }
  }

  void add_owed() {
    std::vector<std::string> subscribers;
    for (const auto& [row, change] : owed_changes(request_, {})) {
      if (change.added != 0) {
        if (row.first.starts_with(subscriber_prefix)) subscribers.push_back(row.first);
        add("settle_owe");
        auto& parameters = calls_.back().parameters;
        parameters.text(row.first).integer(row.second).integer(change.added).time(change.newest_at);
        parameters.integer(row.second + std::countr_zero(static_cast<std::uint64_t>(change.added)));
      }
      if (change.kept == OwedChange::all_bits) continue;
      add("settle_clear_owed");
      calls_.back().parameters.text(row.first).integer(row.second).integer(change.kept);
    }
    if (subscribers.empty()) return;
    add("settle_wake_subscribers");
    calls_.back().parameters.texts(subscribers);
  }

  /// An owed event is only marked, where others are deleted.
  void add_routed() {
    if (mark_ != Mark::delete_row || request_.owed.empty())
      return add_marks(statement_of(mark_), request_.routed);
    auto owed = column(request_.owed, [](const auto& event) { return event.seq; });
    std::ranges::sort(owed);
    std::vector<RoutedEvent> kept;
    std::vector<RoutedEvent> deleted;
    for (const auto& event : request_.routed)
      (std::ranges::binary_search(owed, event.seq) ? kept : deleted).push_back(event);
    add_marks("events_set_routed", std::move(kept));
    if (!deleted.empty()) add_marks(statement_of(mark_), std::move(deleted));
  }

  void add_marks(std::string_view statement, std::vector<RoutedEvent> events) {
    std::ranges::sort(events, {}, &RoutedEvent::seq);
    std::vector<std::int64_t> first;
    std::vector<std::int64_t> last;
    std::vector<std::int32_t> first_ids;
    std::vector<Uuid> ids;
    ids.reserve(events.size());
    for (const auto& event : events) {
      const auto seq = event.seq.value();
      if (!last.empty() && seq == last.back()) continue;
      ids.push_back(event.id.value());
      if (last.empty() || seq - 1 > last.back()) {
        first.push_back(seq);
        last.push_back(seq);
        first_ids.push_back(static_cast<std::int32_t>(ids.size()));
      }
      last.back() = seq;
    }
    routed_at_.push_back(add(statement));
    auto& parameters = calls_.back().parameters;
    parameters.integers(first).integers(last).time_if(request_.now);
    parameters.small_integers(first_ids).uuids(ids);
  }

  void add_displaced() {
    const auto& rows = request_.deliveries;
    add("deliveries_delete_displaced");
    auto& parameters = calls_.back().parameters;
    parameters.integers(column(rows, [](const auto& row) { return row.event_seq.value(); }));
    parameters.uuids(column(rows, [](const auto& row) { return row.event_id.value(); }));
    parameters.texts(column(rows, [](const auto& row) { return row.route; }));
  }

  void add_deliveries() {
    for (const auto& routed : request_.routed)
      routed_.insert(routed.seq.value());
    const auto& rows = deliveries_;
    add("deliveries_insert");
    auto& parameters = calls_.back().parameters;
    parameters.time_if(request_.now);
    parameters.uuids(column(rows, [](const auto& row) { return row.id.value(); }));
    parameters.integers(column(rows, [](const auto& row) { return row.event_seq.value(); }));
    parameters.uuids(column(rows, [](const auto& row) { return row.event_id.value(); }));
    parameters.texts(column(rows, [](const auto& row) { return row.route; }));
    parameters.optional_texts(
        column(rows, [](const auto& row) { return view_of(row.ordering_key); }));
    parameters.texts(
        column(rows, [](const auto& row) { return std::string(to_string(row.status)); }));
    parameters.integers(column(rows, [](const auto& row) { return std::int64_t{row.attempts}; }));
    parameters.texts(
        column(rows, [](const auto& row) { return encode_durations(row.retry_delays); }));
    parameters.integers(
        column(rows, [](const auto& row) { return std::int64_t{row.timeout.count()}; }));
    parameters.texts(
        column(rows, [](const auto& row) { return std::string(to_string(row.on_failed)); }));
    add_result_columns(parameters, rows);
    parameters.booleans(column(rows, [&](const auto& row) {
      return row.status == DeliveryStatus::held || routed_.contains(row.event_seq.value());
    }));
    stored_at_ = add("deliveries_get");
    calls_.back().parameters.uuids(column(rows, [](const auto& row) { return row.id.value(); }));
  }

  void add_freed_keys() {
    auto rows = jobs_;
    std::erase_if(rows, [](const auto* row) { return !claims_unique_key(*row); });
    if (rows.empty()) return;
    add("deliveries_free_running_keys");
    auto& parameters = calls_.back().parameters;
    parameters.texts(column(rows, [](const auto& row) { return row.job->policy.job; }));
    parameters.texts(column(rows, [](const auto& row) { return row.job->policy.unique_key; }));
    parameters.integers(column(rows, [](const auto& row) { return row.event_seq.value(); }));
  }

  void add_jobs() {
    add_freed_keys();
    expects_no_conflict_ = !has_met_conflict_ && !may_conflict(jobs_);
    add(expects_no_conflict_ ? "deliveries_insert_new_jobs" : "deliveries_insert_jobs");
    auto& parameters = calls_.back().parameters;
    parameters.time_if(request_.now);
    add_new_row_columns(parameters);
    add_policy_columns(parameters);
    parameters.optional_texts(
        column(jobs_, [](const auto& row) { return key_of(row.job->policy.fairness_key); }));
    parameters.optional_times(column(jobs_, [](const auto& row) { return row.job->expires_at; }));
    add_events_of_jobs(parameters);
  }

  void add_events_of_jobs(Parameters& parameters) const {
    std::vector<std::int32_t> numbers;
    std::vector<std::int64_t> seqs;
    std::vector<Uuid> ids;
    for (const auto* row : jobs_) {
      if (ids.empty() || seqs.back() != row->event_seq.value() ||
          ids.back() != row->event_id.value()) {
        seqs.push_back(row->event_seq.value());
        ids.push_back(row->event_id.value());
      }
      numbers.push_back(static_cast<std::int32_t>(ids.size()));
    }
    parameters.small_integers(numbers).integers(seqs).uuids(ids);
  }

  void add_new_row_columns(Parameters& parameters) const {
    const auto& rows = jobs_;
    parameters.uuids(column(rows, [](const auto& row) { return row.id.value(); }));
    parameters.integers(column(rows, [](const auto& row) { return row.event_seq.value(); }));
    parameters.uuids(column(rows, [](const auto& row) { return row.event_id.value(); }));
    parameters.texts(column(rows, [](const auto& row) { return row.route; }));
    parameters.texts(
        column(rows, [](const auto& row) { return std::string(to_string(row.status)); }));
    parameters.texts(
        column(rows, [](const auto& row) { return encode_durations(row.retry_delays); }));
    parameters.integers(
        column(rows, [](const auto& row) { return std::int64_t{row.timeout.count()}; }));
    parameters.texts(
        column(rows, [](const auto& row) { return std::string(to_string(row.on_failed)); }));
    parameters.integers(
        column(rows, [](const auto& row) { return std::int64_t{row.available_in.count()}; }));
    parameters.texts(column(rows, [](const auto& row) { return row.failure_code; }));
    parameters.texts(column(rows, [](const auto& row) { return row.failure_detail; }));
  }

  void add_policy_columns(Parameters& parameters) const {
    const auto policy_column = [&](auto get) {
      return column(jobs_, [&](const auto& row) { return get(row.job->policy); });
    };
    parameters.texts(policy_column([](const auto& policy) { return policy.job; }));
    parameters.texts(policy_column([](const auto& policy) { return policy.queue; }));
    parameters.texts(
        column(jobs_, [](const auto& row) { return std::string(to_string(row.job->transport)); }));
    parameters.small_integers(
        policy_column([](const auto& policy) { return std::int32_t{policy.priority}; }));
    parameters.optional_texts(
        policy_column([](const auto& policy) { return key_of(policy.serial_key); }));
    parameters.small_integers(
        policy_column([](const auto& policy) { return std::int32_t{policy.serial_limit}; }));
    parameters.optional_texts(
        policy_column([](const auto& policy) { return key_of(policy.unique_key); }));
    parameters.texts(policy_column(
        [](const auto& policy) { return std::string(to_string(policy.on_worker_death)); }));
    parameters.small_integers(
        policy_column([](const auto& policy) { return std::int32_t{policy.max_deaths}; }));
    parameters.integers(policy_column(
        [](const auto& policy) { return std::int64_t{policy.timeout_limit.count()}; }));
    add_hooks(parameters);
  }

  void add_hooks(Parameters& parameters) const {
    const auto hooks =
        column(jobs_, [](const auto& row) { return encode_hooks(row.job->policy.hooks); });
    parameters.optional_texts(
        std::vector<std::optional<std::string_view>>(hooks.begin(), hooks.end()));
  }

  void add_updates() {
    const auto& rows = request_.updates;
    updated_at_ = add("deliveries_update");
    auto& parameters = calls_.back().parameters;
    parameters.time_if(request_.now);
    parameters.uuids(column(rows, [](const auto& row) { return row.id.value(); }));
    parameters.texts(
        column(rows, [](const auto& row) { return std::string(to_string(row.expected_status)); }));
    parameters.optional_uuids(
        column(rows, [](const auto& row) { return uuid_of(row.expected_dispatch_id); }));
    parameters.texts(
        column(rows, [](const auto& row) { return std::string(to_string(row.status)); }));
    parameters.integers(column(rows, [](const auto& row) { return std::int64_t{row.attempts}; }));
    add_result_columns(parameters, rows);
    parameters.optional_texts(column(
        rows, [](const auto& row) -> std::optional<std::string_view> { return row.ordering_key; }));
  }

  void add_completed() {
    if (request_.updates.empty() && request_.cleared.empty()) return;
    add("events_delete_completed");
    calls_.back().parameters.uuids(
        column(request_.updates, [](const auto& row) { return row.id.value(); }));
    calls_.back().parameters.integers(
        column(request_.cleared, [](const auto& event) { return event.seq.value(); }));
  }

  void add_stopped_routes() {
    add("routes_pause");
    auto& parameters = calls_.back().parameters;
    parameters.texts(request_.stopped_routes).text("stopped").text("postrider");
    parameters.text("a dead letter on a route with on_failed = stop").time_if(request_.now);
  }

  void add_throttles() {
    const auto& rows = request_.throttles;
    add("throttles_extend");
    auto& parameters = calls_.back().parameters;
    parameters.time_if(request_.now).texts(column(rows, [](const auto& row) { return row.route; }));
    parameters.integers(
        column(rows, [](const auto& row) { return std::int64_t{row.remaining.count()}; }));
  }

  void add_suspicions() {
    const auto& rows = request_.suspicions;
    add("partitions_set_suspicion");
    auto& parameters = calls_.back().parameters;
    parameters.small_integers(column(rows, [](const auto& row) { return row.partition.value(); }));
    parameters.small_integers(
        column(rows, [](const auto& row) { return std::int32_t{row.suspicion.crashes}; }));
    parameters.optional_integers(
        column(rows, [](const auto& row) { return value_of(row.suspicion.probe_seq); }));
  }

  Result<void> add_mark() {
    const auto columns = mark_columns(*request_.mark);
    if (!columns) return columns.error();
    add("partitions_store_mark");
    auto& parameters = calls_.back().parameters;
    parameters.small_integers(partitions()).integer(columns->position);
    parameters.text(columns->in_flight).text(columns->server_identity);
    return {};
  }

  /// The marks return what was marked now: single events, or the first and last of ranges.
  [[nodiscard]] std::vector<Seq> stale_events(const std::vector<Rows>& results) const {
    const int last_column = mark_ == Mark::cursor ? 1 : 0;
    std::vector<Seq> marked;
    for (const auto call : routed_at_) {
      const auto& rows = results.at(call);
      for (int row = 0; row < rows.size(); ++row) {
        const auto last = rows.integer(row, last_column);
        for (auto seq = rows.integer(row, 0); seq <= last; ++seq)
          marked.emplace_back(seq);
      }
    }
    if (marked.size() == request_.routed.size()) return {};
    std::ranges::sort(marked);
    auto stale = column(request_.routed, [](const auto& row) { return row.seq; });
    std::erase_if(stale, [&](Seq seq) { return std::ranges::binary_search(marked, seq); });
    return stale;
  }

  [[nodiscard]] SettleResult read_results(const std::vector<Rows>& results) const {
    SettleResult settled;
    settled.stale_events = stale_events(results);
    const std::unordered_set<Seq> stale(settled.stale_events.begin(), settled.stale_events.end());
    if (stored_at_) {
      // What is missing gave way to a row of somebody else, unless its event says why.
      const auto there = ids_in(results.at(*stored_at_));
      for (const auto* row : deliveries_) {
        if (there.contains(row->id.value()) || stale.contains(row->event_seq)) continue;
        settled.stale_deliveries.push_back(row->id);
      }
    }
    if (updated_at_) {
      const auto updated = ids_in(results.at(*updated_at_));
      for (const auto& update : request_.updates) {
        if (!updated.contains(update.id.value())) settled.stale_deliveries.push_back(update.id);
      }
    }
    return settled;
  }

  static std::unordered_set<Uuid> ids_in(const Rows& rows) {
    const auto ids = uuids_in(rows, 0);
    return {ids.begin(), ids.end()};
  }

  /// The fence puts them into the error's DETAIL: "3,17".
  [[nodiscard]] std::vector<Partition> lost_partitions() const {
    std::vector<Partition> lost;
    const std::string& detail = connection_.error_detail();
    const char* at = detail.data();
    const char* const end = at + detail.size();
    for (std::int32_t number = 0; at < end; ++at) {
      const auto read = std::from_chars(at, end, number);
      if (read.ec != std::errc()) break;
      lost.emplace_back(number);
      at = read.ptr;
    }
    return lost;
  }

  PostgresConnection& connection_;
  const SettleRequest& request_;
  const Mark mark_;
  std::vector<Call> calls_;
  NewRows deliveries_;  ///< of publish routes, and held ones
  NewRows jobs_;
  bool expects_no_conflict_ = false;
  bool has_met_conflict_ = false;  ///< in the first try of this settle
  std::unordered_set<std::int64_t> routed_;
  std::vector<std::size_t> routed_at_;
  std::optional<std::size_t> stored_at_;
  std::optional<std::size_t> updated_at_;
};

/// Requires: every partition in the request has its lease.
void assert_leases(const SettleRequest& request) {
  std::unordered_set<Partition> leased;
  for (const auto& lease : request.leases)
    leased.insert(lease.partition);
  const auto is_leased = [&](const auto& row) { return leased.contains(row.partition); };
  POSTRIDER_ASSERT(std::all_of(request.routed.begin(), request.routed.end(), is_leased));
  POSTRIDER_ASSERT(std::all_of(request.deliveries.begin(), request.deliveries.end(), is_leased));
  POSTRIDER_ASSERT(std::all_of(request.updates.begin(), request.updates.end(), is_leased));
  POSTRIDER_ASSERT(std::all_of(request.suspicions.begin(), request.suspicions.end(), is_leased));
}

}  // namespace

Result<SettleResult> apply_settle(PostgresConnection& connection, const SettleRequest& request,
                                  Mark mark, Deadline deadline) {
  assert_leases(request);
  return Settling(connection, request, mark).run(deadline);
}

}  // namespace postrider::store::postgres
