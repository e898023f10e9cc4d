#pragma once
/// \file
/// The calls of the library that differ between operating systems.
///
/// Each has a form for Linux and a portable form. The CMake option POSTRIDER_PORTABLE_SYSTEM
/// selects the portable forms on Linux, and changes only system.cpp. The program and the runners of
/// child processes need Linux, and call it directly.
///
/// A function that returns `int` reports a failure as -1, and sets `errno`.

#include <sys/stat.h>

#include <cstdint>
#include <ctime>
#include <string>

#include "base/descriptor.hpp"

namespace postrider::os {

/// A channel that never blocks, and takes writes of eight bytes.
struct WakeChannel {
  Descriptor reader;
  Descriptor writer;  ///< It is empty if `reader` takes the writes too.
};
/// Throws `std::system_error` if the system has no descriptor to give.
[[nodiscard]] WakeChannel open_wake_channel();

/// Returns a socket that a started program does not inherit.
[[nodiscard]] int open_socket(int family, int type, int protocol) noexcept;
/// Returns the events of poll(2) that show a socket whose peer has closed it. The portable form
/// also reports unread input, because it cannot see an end behind a server's last message.
[[nodiscard]] short peer_closed_events() noexcept;

/// Switches SIGPIPE off for the descriptor on macOS, which sends that signal to any thread.
void confine_sigpipe(int descriptor) noexcept;
/// Discards a SIGPIPE that is pending because this thread blocks it.
void discard_sigpipe() noexcept;

/// These return when a file's content, or a folder's entries, would survive a power cut.
[[nodiscard]] int sync_file(int descriptor) noexcept;
[[nodiscard]] int sync_folder(int descriptor) noexcept;

[[nodiscard]] bool can_watch_files() noexcept;
/// Makes `watcher` readable after each write to the file, and opens it first if necessary. Returns
/// a number that changes only if the file has been replaced.
[[nodiscard]] int watch_writes(Descriptor& watcher, const std::string& path) noexcept;

[[nodiscard]] timespec modified_at(const struct stat& status) noexcept;
/// Returns Linux's number for the type of the file system, or 0 if it is unknown.
[[nodiscard]] std::uint32_t file_system_type(const std::string& path) noexcept;

/// These identify the space in which process ids are unique. They are empty if that is unknown.
[[nodiscard]] std::string boot_id();
[[nodiscard]] std::string process_namespace();
/// Returns whether the process is known to have ended, although its parent has not collected it.
[[nodiscard]] bool is_zombie(std::int64_t pid);

/// Returns the name of the executable without its folder. It may be empty.
[[nodiscard]] std::string program_name();
/// Returns `environ`, which a shared library cannot name on macOS.
[[nodiscard]] char** environment() noexcept;

}  // namespace postrider::os
