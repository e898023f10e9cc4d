#pragma once
/// \file
/// What happens when the system has no thread, file descriptor or memory to give.
///
/// Constructors report such a shortage as an exception, as `std::thread` does. Code that can go on
/// without the object catches it. Otherwise the program says what is missing, and exits.

#include <exception>
#include <string_view>

namespace postrider {

/// Returns `descriptor`, which `call` has just returned. Throws `std::system_error` if it is -1.
[[nodiscard]] int required_descriptor(int descriptor, const char* call);

/// Returns sentences that say what is missing and what to do, or nothing for another exception.
[[nodiscard]] std::string_view describe_shortage(const std::exception& thrown) noexcept;

/// Makes an uncaught shortage, on any thread, end the process with a message instead of an abort.
/// Nothing is unwound, so the database sees a crash, which loses nothing. Only programs call this.
///
/// The exit code is 78 before `note_process_works`, because the configuration does not fit the
/// limits. After that it is 75, so that a supervisor restarts the process.
void exit_on_shortage();
void note_process_works() noexcept;

}  // namespace postrider
