// A pool's part in the budget of its server.
#include <utility>

#include "store/common/pool/link_pool.hpp"

namespace postrider::store {
namespace {

constexpr milliseconds stuck_after{1000};

Error too_many_listeners() {
  return {ErrorCode::limit_exceeded, Disposition::retry,
          "the stores on this server have too few connections for each to keep a session. Raise "
          "pool.max_connections or the server's limit.",
          "pool", ""};
}

Error stores_take_turns() {
  return {ErrorCode::limit_exceeded, Disposition::retry,
          "the server has more stores than connections for them, so these rotate, and work can "
          "wait for seconds. To avoid that, raise pool.max_connections or the server's limit.",
          "pool", ""};
}

}  // namespace

LinkPool::LinkPool(const PoolOptions& options, OpenLink probe, const std::string& url)
    : options_(options), probe_(std::move(probe)), budget_(ServerBudget::of(url, options)) {
  const MutexLock lock(mutex_);
  user = user_of_url(url);
  budget_->add(*this);
}

LinkPool::~LinkPool() {
  const MutexLock lock(mutex_);
  entries_.clear();
  budget_->remove(*this);
}

bool LinkPool::can_spare_listener() const {
  const MutexLock lock(mutex_);
  return budget_->can_spare_listeners(system_clock().steady());
}

bool LinkPool::is_admitted(Waiter& waiter, Instant now) {
  auto& request = waiter.for_budget;
  if (!may_open(waiter, now)) {
    budget_->withdraw(request);
    return false;
  }
  const bool listens = waiter.request.loan == Loan::listener;
  if ((!listens || budget_->allows_listener(now)) && budget_->admit(request, now)) {
    if (budget_->take_first_turn()) report_.warnings.push_back(stores_take_turns());
    return true;
  }
  if (listens && !request.is_in_line) waiter.answer.emplace(too_many_listeners());
  return false;
}

ServerBudget::Offer LinkPool::Entry::offer(Instant now) const {
  return {loan.has_value(), 2 * used > now - measured_since, opened_at};
}

const LinkPool::Entry* LinkPool::offered_entry(Instant now) const {
  const Entry* best = nullptr;
  for (const auto& entry : entries_) {
    if (!entry.is_shared() || entry.is_retired) continue;
    if (best == nullptr || entry.offer(now) < best->offer(now)) best = &entry;
  }
  return best;
}

ServerBudget::Usage LinkPool::usage(Instant now) const {
  ServerBudget::Usage own{.shared = opening_};
  for (const auto& entry : entries_) {
    ++(entry.is_shared() ? own.shared : own.sessions);
    if (entry.is_shared() && entry.loan && now > entry.since + stuck_after) ++own.stuck;
  }
  if (const auto* const entry = offered_entry(now)) own.offer = entry->offer(now);
  return own;
}

void LinkPool::give_way(Instant now) {
  entry_of(offered_entry(now)->link.get())->is_retired = true;
  entries_.remove_if([](const Entry& entry) { return entry.is_retired && !entry.loan; });
}

}  // namespace postrider::store
