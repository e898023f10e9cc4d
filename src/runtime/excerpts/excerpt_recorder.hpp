#pragma once
/// \file
/// Stores the excerpts that publishers and runners report, for `keep_excerpts`.
///
/// An excerpt is an aid for operators, so it never delays or fails a delivery. A service with a
/// connection of its own writes them, and drops what it cannot keep up with.

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <postrider/publisher.hpp>
#include <postrider/worker.hpp>

#include "base/mutex.hpp"
#include "observe/log.hpp"
#include "runtime/excerpts/excerpts.hpp"
#include "runtime/session/session.hpp"
#include "service/service.hpp"

namespace postrider::runtime {

/// It writes what is left when it finishes. Ownership: borrows `log`.
class ExcerptRecorder final : public service::Service {
 public:
  ExcerptRecorder(const Session& session, observe::Log& log);

  /// Thread safety: any thread.
  void add(maintenance::Excerpt excerpt);

  Result<service::Next> step(const service::Context& context) override;
  void finish(const service::Context& context) override { write_waiting(context.now()); }

 private:
  void write_waiting(Instant now);

  const std::unique_ptr<Database> database_;
  observe::Log& log_;
  bool was_failing_ = false;
  std::optional<Instant> orphans_due_;
  Mutex mutex_;
  std::vector<maintenance::Excerpt> waiting_ POSTRIDER_GUARDED_BY(mutex_);
};

/// Errors: the table of excerpts is missing or may not be read.
[[nodiscard]] Result<void> check_excerpt_table(const Session& session);

[[nodiscard]] std::unique_ptr<Publisher> keeping_excerpts(
    std::unique_ptr<Publisher> publisher, std::string route,
    std::shared_ptr<ExcerptRecorder> recorder);

[[nodiscard]] JobRunnerFactory keeping_excerpts(JobRunnerFactory runner,
                                                std::shared_ptr<ExcerptRecorder> recorder);

}  // namespace postrider::runtime
