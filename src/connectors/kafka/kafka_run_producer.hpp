#pragma once
/// \file
/// A second producer, for runs: no record of a run may be stored after one that was not.
///
/// An idempotent producer numbers its batches, and a broker refuses those behind a gap. librdkafka
/// would renumber and resend them, unless `enable.gapless.guarantee` makes it give up. That hides
/// which record was at fault, so this producer ends at its first failure, and for a while the
/// ordinary one sends the events singly.
///
/// Ownership: borrows `options` and `wakeup`. Thread safety: one thread at a time.

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "connectors/common/run_tally.hpp"
#include "connectors/kafka/kafka_producer.hpp"

namespace postrider::kafka {

class RunProducer {
 public:
  /// Returns an event's topic, or why it can never be sent.
  using Admit = std::function<Result<std::string>(const Event&)>;

  RunProducer(const KafkaOptions& options, Wakeup& wakeup, Admit admit);

  /// False if it has sent nothing. Blocking: may connect, within `deadline`.
  [[nodiscard]] bool send(const Message& run, Deadline deadline);
  /// Appends the outcomes of runs that have ended.
  void collect(Outcomes& outcomes);
  void close(Outcomes& outcomes);
  [[nodiscard]] Instant next_expiry() const noexcept;

 private:
  [[nodiscard]] bool connect(milliseconds timeout, Deadline deadline);
  void end();

  const KafkaOptions& options_;
  Wakeup& wakeup_;
  Admit admit_;
  std::unique_ptr<Producer> producer_;
  publisher::RunTally runs_;
  Outcomes answers_;  // of single messages
  Instant paused_until_;
  /// Topics and keys to which `producer_` has sent lately.
  std::set<std::pair<std::string, std::string>> known_keys_;
  Instant forget_keys_at_;
};

}  // namespace postrider::kafka
