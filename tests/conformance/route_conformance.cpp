#include "conformance/route_conformance.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace postrider::testing {

void RouteConformance::SetUp() {
  harness_ = GetParam().make();
  if (IsSkipped()) return;
  ASSERT_NE(harness_, nullptr);
  clock_.advance(std::chrono::floor<milliseconds>(harness_->now() - clock_.wall()));
}

RouteGrant RouteRelay::lease(const RouteLeaseRequest& routes, std::size_t at_most) {
  const auto grant = value_of(
      store_->lease({owner_, Claimant::lease_time, at_most, clock_.wall(), routes}, soon()));
  EXPECT_TRUE(grant.routes) << "the store keeps no owed events";
  auto granted = grant.routes.value_or(RouteGrant());
  partitions_ = granted.partitions;
  leases_.clear();
  for (const auto& some : {grant.leases, granted.leases}) {
    for (const auto& each : some)
      leases_.push_back(each.lease);
  }
  return granted;
}

void RouteRelay::release() {
  expect_ok(store_->release(leases_, soon()));
}

std::vector<Partition> RouteRelay::partitions() const {
  std::vector<Partition> all;
  all.reserve(static_cast<std::size_t>(partitions_));
  for (std::int32_t number = 0; number < partitions_; ++number)
    all.emplace_back(number);
  return all;
}

SettleRequest RouteRelay::settle_request() const {
  SettleRequest request;
  request.leases = leases_;
  request.now = clock_.wall();
  return request;
}

SettleResult RouteRelay::settle(const SettleRequest& request) const {
  return value_of(store_->settle(request, soon()));
}

ClaimedBatch RouteRelay::claim() const {
  ClaimRequest request{{ReadMark()}, partitions(), 1000, 1U << 30U, clock_.wall()};
  request.leases = leases_;
  return value_of(store_->claim(request, soon()));
}

HeldRequest RouteRelay::owed_request(const std::string& route) const {
  HeldRequest request{partitions(), Seq(), 1000, clock_.wall()};
  request.owed = OwedRequest{route, {}, {}};
  return request;
}

HeldBatch RouteRelay::read(const HeldRequest& request) const {
  return value_of(store_->held(request, soon()));
}

std::vector<Seq> RouteRelay::owed(const std::string& route) const {
  return seqs_of(read(owed_request(route)));
}

std::vector<ClaimedEvent> RouteRelay::write(std::size_t count) const {
  add(*store_, order_events("1", count));
  return claim().events;
}

SettleRequest RouteRelay::owing(const std::vector<ClaimedEvent>& events,
                                const std::vector<std::string>& routes) const {
  auto request = settle_request();
  for (const auto& each : events) {
    request = routing(std::move(request), each);
    for (const auto& route : routes) {
      request.owed.push_back(
          {route, each.event->seq, each.partition, each.partition, each.event->created_at});
    }
  }
  return request;
}

SettleRequest RouteRelay::clearing(const ClaimedEvent& claimed, const std::string& route) const {
  auto request = settle_request();
  const auto lease = std::ranges::find(leases_, route, &Lease::route);
  request.cleared = {{route, claimed.event->seq,
                      lease == leases_.end() ? claimed.partition : lease->partition,
                      claimed.partition, claimed.event->created_at}};
  return request;
}

std::vector<Seq> seqs_of(const std::vector<ClaimedEvent>& events) {
  std::vector<Seq> seqs;
  seqs.reserve(events.size());
  for (const auto& each : events)
    seqs.push_back(each.event->seq);
  return seqs;
}

std::vector<Seq> seqs_of(const HeldBatch& batch) {
  std::vector<Seq> seqs;
  seqs.reserve(batch.events.size());
  for (const auto& each : batch.events)
    seqs.push_back(each.claimed.event->seq);
  return seqs;
}

}  // namespace postrider::testing
