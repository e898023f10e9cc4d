#include "bench/timed_drain.hpp"

#include <chrono>
#include <stdexcept>
#include <thread>
#include <utility>
#include <vector>

#include <postrider/relay.hpp>

#include "bench/quantile.hpp"
#include "bench/trouble_log.hpp"

namespace postrider::bench {
namespace {

constexpr std::size_t idle_looks = 51;
constexpr std::chrono::minutes setup_timeout{1};

double seconds_between(Instant from, Instant to) {
  return std::chrono::duration<double>(to - from).count();
}

/// A store that looks at its watch: when the last event was settled, and how long a claim took that
/// found none.
class TimedStore final : public Store {
 public:
  TimedStore(std::unique_ptr<Store> inner, std::size_t events)
      : inner_(std::move(inner)), events_(events) {}

  /// `on_settled` is called after each settle, `on_done` once.
  void call(std::function<void()> on_settled, std::function<void()> on_done) {
    on_settled_ = std::move(on_settled);
    on_done_ = std::move(on_done);
  }
  [[nodiscard]] bool done() const {
    return settled_ >= events_ && idle_look_times_.size() >= idle_looks;
  }
  [[nodiscard]] std::size_t stored_rows() const { return stored_rows_; }
  [[nodiscard]] double seconds() const { return seconds_between(begun_, ended_); }
  [[nodiscard]] double idle_look_ms() const { return quantile(idle_look_times_, 0.5) * 1000; }

  StoreTraits traits() const override { return inner_->traits(); }
  Result<std::string> stored_routes(Deadline deadline) override {
    return inner_->stored_routes(deadline);
  }
  Result<void> check_schema(Deadline deadline) override { return inner_->check_schema(deadline); }
  Result<std::vector<EventId>> add(std::span<const NewEvent> events, Deadline deadline) override {
    return inner_->add(events, deadline);
  }
  Result<EventId> add_once(const NewEvent& event, const IdempotencyKey& key,
                           Deadline deadline) override {
    return inner_->add_once(event, key, deadline);
  }
  Result<LeaseGrant> lease(const LeaseRequest& request, Deadline deadline) override {
    return inner_->lease(request, deadline);
  }
  Result<void> release(std::span<const Lease> leases, Deadline deadline) override {
    return inner_->release(leases, deadline);
  }
  Result<DueBatch> due(const DueRequest& request, Deadline deadline) override {
    return inner_->due(request, deadline);
  }
  Result<HeldBatch> held(const HeldRequest& request, Deadline deadline) override {
    return inner_->held(request, deadline);
  }
  Result<ClaimedBatch> claim(const ClaimRequest& request, Deadline deadline) override {
    const auto asked = system_clock().steady();
    auto batch = inner_->claim(request, deadline);
    if (settled_ >= events_ && batch && batch->events.empty()) {
      idle_look_times_.push_back(seconds_between(asked, system_clock().steady()));
      if (done()) on_done_();
      std::this_thread::sleep_for(milliseconds(1));
      batch->more = true;  // the next look comes without the relay's own pause
    }
    return batch;
  }
  Result<SettleResult> settle(const SettleRequest& request, Deadline deadline) override {
    auto result = inner_->settle(request, deadline);
    if (!result || !result->lost.empty()) return result;
    stored_rows_ += request.deliveries.size();
    const auto before = settled_;
    settled_ += request.routed.size() - result->stale_events.size();
    if (before < events_ && settled_ >= events_) ended_ = system_clock().steady();
    on_settled_();
    if (done()) on_done_();
    return result;
  }

 private:
  const std::unique_ptr<Store> inner_;
  const std::size_t events_;
  const Instant begun_ = system_clock().steady();
  Instant ended_{};
  std::size_t settled_ = 0;
  std::size_t stored_rows_ = 0;
  std::vector<double> idle_look_times_;
  std::function<void()> on_settled_;
  std::function<void()> on_done_;
};

}  // namespace

void create_tables(Migrator& migrator) {
  const auto migrated = migrator.up(std::nullopt, Deadline::after(setup_timeout));
  if (!migrated) throw std::runtime_error(describe(migrated.error()));
}

void write_backlog(Store& store, std::size_t events) {
  constexpr std::size_t per_transaction = 5000;
  std::vector<NewEvent> some;
  for (std::size_t number = 1; number <= events; ++number) {
    auto& event = some.emplace_back();
    event.aggregate = Aggregate{"account", std::to_string(number % 50'000)};
    event.type = "account.changed";
    event.payload.assign(300, 'x');
    if (some.size() < per_transaction && number < events) continue;
    const auto added = store.add(std::exchange(some, {}), Deadline::after(setup_timeout));
    if (!added) throw std::runtime_error(describe(added.error()));
  }
}

DrainTimes timed_drain(RelayStore source, std::unique_ptr<Publisher> publisher, std::size_t events,
                       std::function<void()> on_settled) {
  auto owned = std::make_unique<TimedStore>(std::move(source.store), events);
  auto& store = *owned;
  Route route;
  route.name = "all";
  route.destination = publisher->traits().name;
  std::vector<RouteBinding> routes;
  routes.push_back({route, std::move(publisher)});
  RelayOptions options;
  options.sleep = milliseconds(100);
  const auto random = system_random();
  TroubleLog observer;
  Relay relay(std::move(owned), std::move(routes), options, system_clock(), *random, observer,
              nullptr, nullptr, {}, {source.waker});
  store.call(std::move(on_settled), [&relay] { relay.request_stop(); });
  const auto ended = relay.run();
  if (!ended) throw std::runtime_error(describe(ended.error()));
  if (!store.done()) throw std::runtime_error("the relay ended before all events were settled");
  if (store.stored_rows() > 0) throw std::runtime_error("the destination has refused events");
  return {store.seconds(), store.idle_look_ms()};
}

}  // namespace postrider::bench
