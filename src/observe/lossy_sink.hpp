#pragma once
/// \file
/// Standard error as a sink whose troubles are not the program's: a full volume, and a pipe whose
/// reader has gone or stopped reading, only cost lines.

#include <memory>

#include "observe/log.hpp"

namespace spdlog::sinks {
class sink;
}

namespace postrider::observe {

/// Lost lines are counted, and reported by the record `log_dropped` once writing works again.
///
/// Ownership: borrows the clock.
/// Blocking: up to a second when the reader stalls, then not at all until it has read again.
[[nodiscard]] std::shared_ptr<spdlog::sinks::sink> make_lossy_sink(LineFormat format,
                                                                   const Clock& clock);

}  // namespace postrider::observe
