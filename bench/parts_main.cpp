// Parts of a relay, one at a time: what an event costs in the core, and what its identities cost.
#include <benchmark/benchmark.h>

#include "bench/carrier.hpp"

namespace postrider::bench {
namespace {

void events_through_the_core(benchmark::State& state) {
  Carrier carrier;
  for (auto _ : state)
    carrier.carry(1);
  state.SetItemsProcessed(state.iterations() * static_cast<std::int64_t>(batch_size));
}
BENCHMARK(events_through_the_core);

void making_a_batch(benchmark::State& state) {
  std::int64_t seq = 1;
  for (auto _ : state) {
    benchmark::DoNotOptimize(batch_of(seq));
    seq += static_cast<std::int64_t>(batch_size);
  }
  state.SetItemsProcessed(state.iterations() * static_cast<std::int64_t>(batch_size));
}
BENCHMARK(making_a_batch);

void dispatch_id(benchmark::State& state) {
  const auto random = system_random();
  IdGenerator ids(system_clock(), *random);
  for (auto _ : state)
    benchmark::DoNotOptimize(ids.next());
}
BENCHMARK(dispatch_id);

void slot_of_an_aggregate(benchmark::State& state) {
  const Aggregate aggregate{"account", "12345"};
  for (auto _ : state)
    benchmark::DoNotOptimize(slot_of(aggregate));
}
BENCHMARK(slot_of_an_aggregate);

}  // namespace
}  // namespace postrider::bench

BENCHMARK_MAIN();
