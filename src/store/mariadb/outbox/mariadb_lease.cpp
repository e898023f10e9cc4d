#include "store/mariadb/outbox/mariadb_lease.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "base/try.hpp"
#include "base/urgent_scope.hpp"
#include "store/common/step_record.hpp"
#include "store/mariadb/connection/mariadb_rows.hpp"
#include "store/mariadb/outbox/mariadb_read_mark.hpp"
#include "store/sql/outbox/route_leases.hpp"
#include "store_mariadb_sql.hpp"
#include "values/lease_bounds.hpp"

namespace postrider::store::mariadb {
namespace {

namespace statements = sql::store_mariadb;

/// A row of partitions_with_leases.
struct PartitionRow {
  Partition partition;
  std::optional<std::string> owner;
  FencingToken token;
  std::optional<Timestamp> leased_until;
  ReadMark mark;
  std::int64_t generation = 0;
  Suspicion suspicion;
  bool gone = false;  ///< the owner's session
};

PartitionRow read_row(const MariadbQuery& row) {
  return {Partition(static_cast<std::int32_t>(row.integer(0))),
          row.optional_text(1),
          FencingToken(row.integer(2)),
          row.time(3),
          ReadMark(row.text(4)),
          row.integer(5),
          read_suspicion(row),
          row.integer(8) != 0};
}

bool contains(const std::vector<std::int64_t>& numbers, Partition partition) {
  return std::find(numbers.begin(), numbers.end(), partition.value()) != numbers.end();
}

/// Reads without a lock who owns what, and then locks only the rows that it will change: others
/// settle and renew meanwhile. What it has read decides nothing: each statement that writes
/// compares again.
class Leasing {
 public:
  Leasing(MariadbConnection& connection, const LeaseRequest& request,
          std::optional<std::int32_t> session_lock, Renewal renewal)
      : connection_(connection),
        request_(request),
        session_lock_(session_lock),
        renewal_(renewal) {}

  Result<LeaseGrant> run() {
    for (const auto step : {&Leasing::list, &Leasing::renew, &Leasing::take, &Leasing::list}) {
      if (auto done = (this->*step)(); !done) return done.error();
    }
    return grant();
  }

  /// Returns nothing if a partition is to be taken, or has been lost since the list was read.
  Result<std::optional<LeaseGrant>> only_renew() {
    const std::optional<LeaseGrant> none;
    POSTRIDER_TRY(list());
    const auto own = std::ranges::count(rows_, request_.owner, &PartitionRow::owner);
    const auto is_free = [this](const PartitionRow& row) { return looks_free(row); };
    if (std::cmp_less(own, request_.at_most) && std::ranges::any_of(rows_, is_free)) return none;
    POSTRIDER_TRY(renew());
    if (std::cmp_not_equal(held_, own)) return none;
    for (auto& row : rows_) {
      if (row.owner == request_.owner) row.leased_until = now_ + request_.lease_time;
    }
    auto renewed = POSTRIDER_TRY(grant());
    return std::optional(std::move(renewed));
  }

 private:
  Result<void> list() {
    rows_.clear();
    auto rows = connection_.query(statements::partitions_with_leases);
    while (rows.next()) {
      rows_.push_back(read_row(rows));
      if (now_ == Timestamp()) now_ = request_.now.value_or(rows.time(9).value_or(now_));
      routes_wait_ = request_.now || rows.integer(10) != 0;
    }
    return rows.result();
  }

  Result<void> renew() {
    std::vector<std::int64_t> own;
    Timestamp end;
    for (const auto& row : rows_) {
      if (row.owner != request_.owner) continue;
      own.push_back(row.partition.value());
      end = row.leased_until.value_or(now_);
    }
    if (own.empty()) return {};
    const auto needed = now_ + request_.lease_time;
    const auto wanted = renewal_ == Renewal::seldom
                            ? now_ + std::min(request_.lease_time * 3 / 2, most_lease_time)
                            : needed;
    // Others may be taking a lease that has run out. One that ends too late is from before the
    // clock was set back, or has the extra time of `seldom`.
    const bool all_rows = renewal_ == Renewal::all_rows || end <= now_ || end > wanted;
    if (!all_rows && end >= needed) {
      held_ = own.size();
      return {};
    }
    auto renewal = connection_.query(statements::partitions_renew);
    renewal.bind_list(":partitions", own).bind(":owner", request_.owner);
    renewal.bind(":up_to", all_rows ? own.back() : own.front());
    bind_lease(renewal, wanted);
    if (auto renewed = renewal.run(); !renewed) return renewed;
    held_ = static_cast<std::size_t>(connection_.changes());
    return {};
  }

  void bind_lease(MariadbQuery& row, Timestamp end) const {
    row.bind(":leased_until", end);
    if (session_lock_) row.bind(":session_lock", std::int64_t{*session_lock_});
  }

  [[nodiscard]] bool looks_free(const PartitionRow& row) const {
    if (row.owner == request_.owner) return false;
    // An older relay names its lock even if it holds it on another node.
    if (row.gone && !connection_.peers().may_write()) return true;
    return !row.leased_until || *row.leased_until <= now_ ||
           *row.leased_until > now_ + most_lease_time;
  }

  Result<void> take() {
    std::vector<std::int64_t> candidates;
    for (const auto& row : rows_) {
      if (looks_free(row)) candidates.push_back(row.partition.value());
    }
    if (candidates.empty() || held_ >= request_.at_most) return {};
    auto free = connection_.query(statements::partitions_free);
    free.bind_list(":partitions", candidates).bind(":now", now_);
    free.bind(":latest_end", now_ + most_lease_time);
    const auto wanted = std::min(request_.at_most - held_, rows_.size());
    free.bind(":limit", static_cast<std::int64_t>(wanted));
    auto found = integers_of(free);
    if (!found) return found.error();
    // Their owner may have renewed another of its rows since the list was read.
    if (auto listed = list(); !listed) return listed;
    for (const auto& row : rows_) {
      if (contains(*found, row.partition) && looks_free(row))
        gained_.push_back(row.partition.value());
    }
    if (gained_.empty()) return {};
    auto taking = connection_.query(statements::partitions_take);
    taking.bind_list(":partitions", gained_).bind(":owner", request_.owner);
    bind_lease(taking, now_ + request_.lease_time);
    return taking.bind(":version", own_version_number()).run();
  }

  void restore_whole_marks() {
    std::map<std::string, ReadMark> whole;
    for (const auto& row : rows_) {
      const auto short_mark = short_form(row.mark);
      if (short_mark.text() != row.mark.text()) whole.emplace(short_mark.text(), row.mark);
    }
    for (auto& row : rows_) {
      if (const auto found = whole.find(row.mark.text()); found != whole.end())
        row.mark = found->second;
    }
  }

  Result<LeaseGrant> grant() {
    if (!gained_.empty()) restore_whole_marks();  // A relay reads a mark only when it gains it.
    LeaseGrant grant;
    for (auto& row : rows_) {
      if (!row.owner || !row.leased_until || *row.leased_until <= now_) continue;
      if (*row.owner == request_.owner) {
        grant.leases.push_back({{row.partition, row.token},
                                contains(gained_, row.partition),
                                std::move(row.mark),
                                row.generation,
                                row.suspicion});
      } else {
        grant.foreign.push_back({row.partition, *row.owner, until(*row.leased_until, now_)});
      }
    }
    if (!routes_wait_) return grant;
    const auto read = read_waiting_routes(connection_, now_, grant.paused_routes, grant.throttles);
    if (!read) return read.error();
    return grant;
  }

  MariadbConnection& connection_;
  const LeaseRequest& request_;
  std::optional<std::int32_t> session_lock_;
  Renewal renewal_;
  Timestamp now_{};  // of the first list
  bool routes_wait_ = false;
  std::vector<PartitionRow> rows_;
  std::size_t held_ = 0;
  std::vector<std::int64_t> gained_;
};

/// Each statement is a transaction of its own, so a relay that freezes here locks nothing.
class MariadbLeaseRenewer final : public LeaseRenewer {
 public:
  explicit MariadbLeaseRenewer(MariadbOptions options) : connection_(std::move(options)) {}

  Result<void> renew(const LeaseRequest& request, Deadline deadline) override {
    const UrgentScope urgent;
    if (auto opened = connection_.ready(deadline); !opened) return opened;
    const auto now = connection_.now(request.now);
    if (!now) return now.error();
    const auto unlocked = unlocked_partitions(request.owner);
    if (!unlocked) return unlocked.error();
    if (auto extended = extend(*unlocked, request, *now); !extended) return extended;
    std::vector<std::int64_t> locked;
    auto rows = connection_.query(statements::partitions_with_leases);
    while (rows.next()) {
      const auto row = read_row(rows);
      if (row.owner == request.owner && !contains(*unlocked, row.partition))
        locked.push_back(row.partition.value());
    }
    if (auto listed = rows.result(); !listed) return listed;
    POSTRIDER_TRY(extend(locked, request, *now));
    return extend_route_leases(connection_, request, deadline);
  }

 private:
  Result<std::vector<std::int64_t>> unlocked_partitions(const std::string& owner) {
    auto rows = connection_.query(statements::partitions_unlocked);
    return integers_of(rows.bind(":owner", owner));
  }

  Result<void> extend(const std::vector<std::int64_t>& partitions, const LeaseRequest& request,
                      Timestamp now) {
    if (partitions.empty()) return {};
    auto rows = connection_.query(statements::partitions_extend);
    rows.bind_list(":partitions", partitions).bind(":owner", request.owner);
    return rows.bind(":leased_until", now + request.lease_time).run();
  }

  MariadbConnection connection_;
};

}  // namespace

std::unique_ptr<LeaseRenewer> make_renewer(MariadbOptions options) {
  return std::make_unique<MariadbLeaseRenewer>(std::move(options));
}

Result<LeaseGrant> take_leases(MariadbConnection& connection, const LeaseRequest& request,
                               std::optional<std::int32_t> session_lock, Renewal renewal) {
  return Leasing(connection, request, session_lock, renewal).run();
}

Result<std::optional<LeaseGrant>> renew_leases(MariadbConnection& connection,
                                               const LeaseRequest& request,
                                               std::optional<std::int32_t> session_lock,
                                               Renewal renewal) {
  return Leasing(connection, request, session_lock, renewal).only_renew();
}

Result<void> release_leases(MariadbConnection& connection, std::span<const Lease> leases) {
  std::vector<std::int64_t> partitions;
  std::string pairs;
  std::string owner;
  for (const auto& lease : leases) {
    if (lease.route.empty()) owner = lease.owner;
    partitions.push_back(lease.partition.value());
    if (!pairs.empty()) pairs += ',';
    pairs += fmt::format("({},{})", lease.partition.value(), lease.token.value());
  }
  auto rows = connection.query(statements::partitions_release);
  rows.bind(":owner", owner);
  return rows.bind_list(":partitions", partitions).bind_sql(":leases", std::move(pairs)).run();
}

}  // namespace postrider::store::mariadb
