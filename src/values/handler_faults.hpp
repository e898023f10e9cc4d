#pragma once
/// \file
/// What workers and receivers make of a handler in another process that misbehaves.

#include <chrono>
#include <string>
#include <string_view>

#include <postrider/clock.hpp>
#include <postrider/result.hpp>

namespace postrider {

/// How long the handlers' process may be silent while it runs nothing, before it is restarted. The
/// limit is generous, because such a process is often in a debugger.
inline constexpr milliseconds idle_silence_limit = std::chrono::minutes(5);

struct FailureWords {
  std::string code;
  std::string detail;
};

/// Makes a valid reason code of whatever a handler has given, so that its outcome is never lost. A
/// single word such as "ECONNRESET" is lower-cased. Other text is unfit for dashboards and alerts,
/// which compare codes, so it becomes the start of the detail under the code `handler_error`.
[[nodiscard]] FailureWords failure_words(std::string_view code, std::string_view detail);

/// The errors with which the program stops, so that its supervisor restarts the handlers.
[[nodiscard]] Error frozen_handler_error();
[[nodiscard]] Error stuck_handlers_error();

}  // namespace postrider
