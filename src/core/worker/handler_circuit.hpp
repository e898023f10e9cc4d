#pragma once
/// \file
/// The circuit breaker of a worker's command or endpoint.
///
///   closed ──(the handler is at fault)──▶ open ──(backoff)──▶ probing with one job
///     ▲                                    ▲                        │
///     │                                    └───(at fault again)─────┤
///     └──────────────────────(any job gets a result of its own)─────┘
///
/// A probe that runs for a second without failing frees all slots, so a long job blocks nothing.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>

#include <postrider/clock.hpp>
#include <postrider/ids.hpp>
#include <postrider/job.hpp>

#include "core/failure/backoff.hpp"

namespace postrider::core {

class HandlerCircuit {
 public:
  /// Ownership: `random` is borrowed and must outlive the circuit.
  explicit HandlerCircuit(Random& random);

  /// Decides whether a failure that may be the job's or the handler's is the job's. That is so if
  /// the job fails while the handler serves others, or if there is no other job to compare with.
  /// `has_company` says that other jobs are running or due.
  [[nodiscard]] bool blames_job(const DeliveryId& job, bool has_company);

  void on_started(Instant now);
  /// The handler was at fault. Returns true if the circuit was closed until now.
  bool on_failure(Instant now);
  /// The handler has given a result. Returns true if the circuit was open until now.
  bool on_result(const DeliveryId& job);

  /// How many of `wanted` jobs may be fetched now, while `fetching` others are on their way.
  [[nodiscard]] std::size_t allowance(std::size_t wanted, std::size_t fetching, Instant now) const;
  /// When the current pause ends; nothing if there is none.
  [[nodiscard]] std::optional<Instant> paused_until(Instant now) const;

  /// How long a suspect job waits, so that the next probes are other jobs. It is random, or a job
  /// would keep returning together with the one that crashes its endpoint.
  [[nodiscard]] milliseconds suspect_delay(const Job& job);

 private:
  Random* random_;
  Backoff backoff_;
  Instant paused_until_{};
  bool probing_ = false;
  std::uint64_t results_ = 0;
  std::map<DeliveryId, std::uint64_t> suspects_;  // with `results_` at their first failure
  std::optional<DeliveryId> first_failed_;        // since the last result
  bool several_failed_ = false;                   // since the last result
};

}  // namespace postrider::core
