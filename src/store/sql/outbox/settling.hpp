#pragma once
/// \file
/// The parts of leasing, claiming and settling that SQLite and MariaDB do in the same way. Each
/// function runs in the caller's transaction.

#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <postrider/store.hpp>

#include "store/sql/connection.hpp"

namespace postrider::store {

/// The ordering keys whose open heads a batch needs to know. They are made on demand, as mostly
/// no head is open. Ownership: the events must outlive this object.
class HeadKeys {
 public:
  void add(const Event& event) {
    if (event.aggregate) added_.push_back(&*event.aggregate);
  }
  [[nodiscard]] const std::set<std::string>& keys() const {
    for (const auto* aggregate : std::exchange(added_, {}))
      keys_.insert(aggregate_key(*aggregate));
    return keys_;
  }

 private:
  mutable std::vector<const Aggregate*> added_;
  mutable std::set<std::string> keys_ = {std::string(global_ordering_key)};
};

/// Events with consecutive numbers.
using Run = std::span<const RoutedEvent>;

/// Calls `visit` for each run of events that are sorted by their numbers, until a call fails.
template <class Visit>
Result<void> for_each_run(std::span<const RoutedEvent> sorted, const Visit& visit) {
  while (!sorted.empty()) {
    std::size_t length = 1;
    while (length < sorted.size() &&
           sorted[length].seq.value() - 1 == sorted[length - 1].seq.value())
      ++length;
    if (auto done = visit(sorted.first(length)); !done) return done;
    sorted = sorted.subspan(length);
  }
  return {};
}

/// Asserts that every partition in the request has its lease.
void assert_leases(const SettleRequest& request);

/// Binds the parameters of `deliveries_insert`, or of `deliveries_insert_jobs` for a job.
void bind_new_delivery(Query& row, const NewDelivery& delivery, Timestamp now);

/// Takes the unique keys of the new jobs from the jobs that run. It precedes their insert.
Result<void> free_running_keys(Session& session, const SettleRequest& request);

/// Applies the updates, released holds, stopped routes, throttles, suspicions and owed events.
Result<void> settle_changes(Session& session, const SettleRequest& request, Timestamp now,
                            SettleResult& result);

}  // namespace postrider::store
