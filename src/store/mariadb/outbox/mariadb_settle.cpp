#include "store/mariadb/outbox/mariadb_settle.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "store/mariadb/connection/mariadb_rows.hpp"
#include "store/mariadb/outbox/mariadb_read_mark.hpp"
#include "store/sql/outbox/route_leases.hpp"
#include "store/sql/outbox/settling.hpp"
#include "store_mariadb_sql.hpp"

namespace postrider::store::mariadb {
namespace {

namespace statements = sql::store_mariadb;

/// A shorter run saves less than a statement of its own costs.
constexpr std::size_t min_run_events = 100;
/// Bounds a statement, which has 36 bytes for each event.
constexpr std::size_t max_run_events = 2000;

class Settling {
 public:
  Settling(MariadbConnection& connection, const SettleRequest& request, Marking marking)
      : connection_(connection), request_(request), marking_(marking) {}

  Result<SettleResult> run() {
    assert_leases(request_);
    if (auto compared = lock_and_compare_tokens(); !compared) return compared.error();
    if (auto fenced = fence_route_leases(connection_, request_, result_); !fenced)
      return fenced.error();
    if (!result_.lost.empty()) return std::move(result_);
    for (const auto step :
         {&Settling::set_runs_routed, &Settling::lock_events, &Settling::check_runs,
          &Settling::set_routed, &Settling::delete_displaced, &Settling::store_deliveries,
          &Settling::find_stale_deliveries, &Settling::store_jobs, &Settling::store_mark}) {
      if (auto done = (this->*step)(); !done) return done.error();
    }
    if (auto done = settle_changes(connection_, request_, now_, result_); !done)
      return done.error();
    return std::move(result_);
  }

 private:
  [[nodiscard]] std::vector<std::int64_t> leased_partitions() const {
    std::vector<std::int64_t> numbers;
    for (const auto& lease : request_.leases)
      numbers.push_back(lease.partition.value());
    return numbers;
  }

  Result<void> read_clock() {
    const auto now = connection_.now(request_.now);
    if (!now) return now.error();
    now_ = *now;
    return {};
  }

  /// A released lease is nobody's, although its token stays in the row. The lock is what fences: a
  /// comparison alone would be true for a moment only.
  Result<void> lock_and_compare_tokens() {
    if (request_.leases.empty()) return read_clock();
    const bool must_touch = connection_.peers().may_write();
    const bool will_write = must_touch || request_.mark || !request_.suspicions.empty();
    std::map<std::int64_t, std::int64_t> tokens;
    auto rows = connection_.query(statements::partitions_fence);
    rows.bind_list(":partitions", leased_partitions());
    rows.bind_sql(":lock", will_write ? "FOR UPDATE" : "LOCK IN SHARE MODE");
    rows.queue(Then::more);
    if (auto read = read_clock(); !read) return read;
    while (rows.next())
      tokens.emplace(rows.integer(0), rows.integer(1));
    if (auto read = rows.result(); !read) return read;
    for (const auto& lease : request_.leases) {
      const auto held = tokens.find(lease.partition.value());
      const bool ours = held != tokens.end() && held->second == lease.token.value();
      if (!ours && lease.route.empty()) result_.lost.push_back(lease.partition);
    }
    if (!must_touch || !result_.lost.empty()) return {};
    auto touch = connection_.query(statements::partitions_touch);
    return touch.bind_list(":partitions", leased_partitions()).run();
  }

  /// Leaves all other events in `singles_`.
  Result<void> set_runs_routed() {
    auto routed = request_.routed;
    if (marking_ == Marking::by_rows) {
      singles_ = std::move(routed);
      return {};
    }
    std::ranges::stable_sort(routed, {}, &RoutedEvent::seq);
    return for_each_run(routed, [&](Run run) -> Result<void> {
      while (run.size() >= min_run_events) {
        const auto part = run.first(std::min(run.size(), max_run_events));
        queue_run(part);
        run = run.subspan(part.size());
      }
      singles_.insert(singles_.end(), run.begin(), run.end());
      return {};
    });
  }

  void queue_run(Run run) {
    std::string ids;
    for (const auto& event : run)
      ids += id_text(event.id.value());
    const std::int64_t count = std::ssize(run);
    auto marking = connection_.query(statements::events_set_run_routed);
    marking.bind(":first", run.front().seq.value()).bind(":last", run.back().seq.value());
    // As bytes, because substr would count characters from the start for each row.
    marking.bind_bytes(":ids", ids).bind(":count", count).bind(":now", now_);
    marking.queue(Then::more);
    runs_.push_back(std::move(marking));
  }

  Result<void> check_runs() {
    auto events = std::ssize(singles_);
    for (auto& run : runs_) {
      if (auto marked = run.run(); !marked) return marked;
      events += connection_.changes();
    }
    if (events == std::ssize(request_.routed)) return {};
    return Error{ErrorCode::conflict, Disposition::retry,
                 "some events of the batch were routed, deleted or replaced since they were read. "
                 "Repeat the call.",
                 "mariadb", ""};
  }

  /// Of the events that are still to be routed or held, those that are not routed yet.
  Result<void> lock_events() {
    std::vector<std::int64_t> seqs;
    for (const auto& routed : singles_)
      seqs.push_back(routed.seq.value());
    for (const auto& delivery : request_.deliveries) {
      if (delivery.status == DeliveryStatus::held) seqs.push_back(delivery.event_seq.value());
    }
    if (seqs.empty()) return {};
    std::sort(seqs.begin(), seqs.end());
    auto rows = connection_.query(statements::events_lock_unrouted);
    rows.bind_list(":seqs", seqs);
    while (rows.next()) {
      const auto id = Uuid::parse(rows.text(1));
      unrouted_.emplace(rows.integer(0), id ? *id : Uuid());
    }
    return rows.result();
  }

  /// After a restore the number may belong to another event.
  [[nodiscard]] bool is_unrouted(Seq seq, const EventId& id) const {
    const auto found = unrouted_.find(seq.value());
    return found != unrouted_.end() && (id == EventId() || id.value() == found->second);
  }

  Result<void> set_routed() {
    std::vector<std::int64_t> seqs;
    for (const auto& routed : singles_) {
      const auto seq = routed.seq.value();
      if (is_unrouted(routed.seq, routed.id)) {
        seqs.push_back(seq);
      } else {
        result_.stale_events.push_back(routed.seq);
        stale_.insert(seq);
      }
    }
    if (seqs.empty()) return {};
    auto marking = connection_.query(statements::events_set_routed);
    marking.bind_list(":seqs", seqs).bind(":now", now_);
    return marking.run_queued();
  }

  /// Not those of events that somebody else has routed; a held row only joins an unrouted event.
  [[nodiscard]] bool is_to_be_stored(const NewDelivery& delivery) const {
    return !stale_.contains(delivery.event_seq.value()) &&
           (delivery.status != DeliveryStatus::held ||
            is_unrouted(delivery.event_seq, delivery.event_id));
  }

  Result<void> delete_displaced() {
    std::set<std::pair<std::int64_t, std::string>> needed;
    std::vector<std::int64_t> seqs;
    for (const auto& delivery : request_.deliveries) {
      if (!is_to_be_stored(delivery)) continue;
      seqs.push_back(delivery.event_seq.value());
      needed.emplace(seqs.back(), delivery.route);
    }
    if (seqs.empty()) return {};
    std::vector<std::string> ids;
    auto rows = connection_.query(statements::deliveries_displaced);
    rows.bind_list(":seqs", seqs);
    while (rows.next()) {
      if (needed.contains({rows.integer(1), rows.text(2)})) ids.push_back(rows.text(0));
    }
    if (auto read = rows.result(); !read || ids.empty()) return read;
    auto deleting = connection_.query(statements::deliveries_delete_displaced);
    deleting.bind_list(":ids", ids);
    return deleting.run_queued();
  }

  Result<void> store_deliveries() { return store_all(statements::deliveries_insert, false); }

  Result<void> store_jobs() {
    if (auto freed = free_running_keys(connection_, request_); !freed) return freed;
    return store_all(statements::deliveries_insert_jobs, true);
  }

  Result<void> store_all(std::string_view statement, bool jobs) {
    if (request_.deliveries.empty()) return {};
    std::unordered_map<Seq, Partition> owed;  // A route lease's number is not their partition.
    for (const auto& event : request_.cleared)
      owed.emplace(event.seq, event.event_partition);
    auto rows = connection_.query(statement);
    for (const auto& delivery : request_.deliveries) {
      if (delivery.job.has_value() != jobs || !is_to_be_stored(delivery)) continue;
      bind_new_delivery(rows, delivery, now_);
      const auto seq = delivery.event_seq;
      rows.bind(":slot", (owed.contains(seq) ? owed.at(seq) : delivery.partition).value())
          .end_tuple();
      if (rows.tuples_size() < most_tuples_bytes) continue;
      if (auto done = rows.run_queued(); !done) return done;
      rows = connection_.query(statement);
    }
    return rows.tuples_size() == 0 ? Result<void>() : rows.run_queued();
  }

  /// A row that is not there although it was to be stored was left alone, because somebody else has
  /// stored this event's delivery. One that an earlier run of this request has stored is there.
  Result<void> find_stale_deliveries() {
    std::vector<std::string> ids;
    for (const auto& delivery : request_.deliveries) {
      if (!delivery.job && !stale_.contains(delivery.event_seq.value())) {
        ids.push_back(id_text(delivery.id.value()));
      }
    }
    if (ids.empty()) return {};
    auto rows = connection_.query(statements::deliveries_get);
    rows.bind_list(":ids", ids);
    const auto found = texts_of(rows);
    if (!found) return found.error();
    const std::unordered_set<std::string> stored(found->begin(), found->end());
    for (const auto& delivery : request_.deliveries) {
      const bool looked_for = !delivery.job && !stale_.contains(delivery.event_seq.value());
      if (looked_for && !stored.contains(id_text(delivery.id.value()))) {
        result_.stale_deliveries.push_back(delivery.id);
      }
    }
    return {};
  }

  Result<void> store_mark() {
    if (!request_.mark || request_.leases.empty()) return {};
    auto row = connection_.query(statements::partitions_store_mark);
    const auto partitions = leased_partitions();
    const auto short_mark = short_form(*request_.mark);
    row.bind_list(":partitions", partitions).bind(":holder", std::ranges::max(partitions));
    row.bind(":mark", request_.mark->text()).bind(":short_mark", short_mark.text());
    return row.run_queued();
  }

  MariadbConnection& connection_;
  const SettleRequest& request_;
  Marking marking_;
  Timestamp now_;
  std::vector<MariadbQuery> runs_;
  std::vector<RoutedEvent> singles_;  // the events to be routed that are in no long run
  std::unordered_map<std::int64_t, Uuid> unrouted_;  // the id of each seq
  std::unordered_set<std::int64_t> stale_;
  SettleResult result_;
};

}  // namespace

Result<SettleResult> apply_settle(MariadbConnection& connection, const SettleRequest& request,
                                  Marking marking) {
  return Settling(connection, request, marking).run();
}

}  // namespace postrider::store::mariadb
