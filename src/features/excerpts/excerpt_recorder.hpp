#pragma once
/// \file
/// Stores the excerpts that publishers and runners report, for `keep_excerpts`.
///
/// An excerpt is an aid for operators, so it never delays or fails a delivery. A thread with a
/// connection of its own writes them, and drops what it cannot keep up with.

#include <memory>
#include <string>

#include <postrider/publisher.hpp>
#include <postrider/worker.hpp>

#include "cli/session.hpp"
#include "observe/log.hpp"

namespace postrider::cli {

class ExcerptRecorder;

/// Errors: the table of excerpts is missing or may not be read.
[[nodiscard]] Result<void> check_excerpt_table(const Session& session);

/// It writes what is left when its last owner ends. Ownership: borrows `log`.
[[nodiscard]] std::shared_ptr<ExcerptRecorder> make_excerpt_recorder(const Session& session,
                                                                     observe::Log& log);

[[nodiscard]] std::unique_ptr<Publisher> keeping_excerpts(
    std::unique_ptr<Publisher> publisher, std::string route,
    std::shared_ptr<ExcerptRecorder> recorder);

[[nodiscard]] JobRunnerFactory keeping_excerpts(JobRunnerFactory runner,
                                                std::shared_ptr<ExcerptRecorder> recorder);

}  // namespace postrider::cli
