#include "base/system.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <fstream>

#include "base/shortage.hpp"

#if defined(__linux__) && !defined(POSTRIDER_PORTABLE_SYSTEM)
#define POSTRIDER_LINUX_SYSTEM
#include <sys/eventfd.h>
#include <sys/inotify.h>
#include <sys/vfs.h>
#elif defined(__APPLE__)
#include <crt_externs.h>
#elif !defined(__linux__)
extern "C" char** environ;
#endif

namespace postrider::os {

#ifdef POSTRIDER_LINUX_SYSTEM

namespace {

std::string first_line_of(const std::string& path) {
  std::ifstream file(path);
  std::string line;
  std::getline(file, line);
  return line;
}

}  // namespace

WakeChannel open_wake_channel() {
  return {Descriptor(required_descriptor(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK), "eventfd")), {}};
}

int open_socket(int family, int type, int protocol) noexcept {
  return ::socket(family, type | SOCK_CLOEXEC, protocol);
}

short peer_closed_events() noexcept {
  return POLLRDHUP;
}

int sync_file(int descriptor) noexcept {
  return ::fdatasync(descriptor);
}

bool can_watch_files() noexcept {
  return true;
}

int watch_writes(Descriptor& watcher, const std::string& path) noexcept {
  if (!watcher) watcher.reset(::inotify_init1(IN_CLOEXEC | IN_NONBLOCK));
  return watcher ? ::inotify_add_watch(watcher.get(), path.c_str(), IN_MODIFY) : -1;
}

std::uint32_t file_system_type(const std::string& path) noexcept {
  struct statfs about {};
  // The kernel's number has 32 bits, and the member's sign depends on the machine.
  return ::statfs(path.c_str(), &about) == 0 ? static_cast<std::uint32_t>(about.f_type) : 0;
}

std::string boot_id() {
  return first_line_of("/proc/sys/kernel/random/boot_id");
}

// The link reads "pid:[4026531836]".
std::string process_namespace() {
  std::array<char, 64> link{};
  const auto size = ::readlink("/proc/self/ns/pid", link.data(), link.size());
  if (size <= 0) return {};
  const std::string text(link.data(), static_cast<std::size_t>(size));
  const auto open = text.find('[');
  const auto close = text.find(']');
  if (open == std::string::npos || close == std::string::npos || close < open) return {};
  return text.substr(open + 1, close - open - 1);
}

// The state follows the name in parentheses, which may contain anything.
bool is_zombie(std::int64_t pid) {
  const auto line = first_line_of("/proc/" + std::to_string(pid) + "/stat");
  const auto name_end = line.rfind(") ");
  if (name_end == std::string::npos || name_end + 2 >= line.size()) return false;
  const char state = line[name_end + 2];
  return state == 'Z' || state == 'X';
}

#else  // The portable forms follow.

WakeChannel open_wake_channel() {
  std::array<int, 2> ends{};
  static_cast<void>(required_descriptor(::pipe(ends.data()), "pipe"));
  for (const int end : ends) {
    ::fcntl(end, F_SETFD, FD_CLOEXEC);
    ::fcntl(end, F_SETFL, O_NONBLOCK);
  }
  return {Descriptor(ends[0]), Descriptor(ends[1])};
}

int open_socket(int family, int type, int protocol) noexcept {
  const int opened = ::socket(family, type, protocol);
  if (opened >= 0) ::fcntl(opened, F_SETFD, FD_CLOEXEC);
  return opened;
}

short peer_closed_events() noexcept {
  return POLLIN;
}

int sync_file(int descriptor) noexcept {
  return sync_folder(descriptor);
}

bool can_watch_files() noexcept {
  return false;
}

int watch_writes(Descriptor& /*watcher*/, const std::string& /*path*/) noexcept {
  errno = ENOSYS;
  return -1;
}

std::uint32_t file_system_type(const std::string& /*path*/) noexcept {
  return 0;
}

std::string boot_id() {
  return {};
}

std::string process_namespace() {
  return {};
}

bool is_zombie(std::int64_t /*pid*/) {
  return false;
}

#endif

#ifdef __APPLE__  // macOS departs from POSIX in these.

void confine_sigpipe(int descriptor) noexcept {
  ::fcntl(descriptor, F_SETNOSIGPIPE, 1);
}

void discard_sigpipe() noexcept {}

// fsync leaves the data in the drive's cache. It serves only file systems that offer nothing more,
// and must not hide a failed write.
int sync_folder(int descriptor) noexcept {
  if (::fcntl(descriptor, F_FULLFSYNC) != -1) return 0;
  return errno == ENOTSUP || errno == ENOTTY || errno == EINVAL ? ::fsync(descriptor) : -1;
}

timespec modified_at(const struct stat& status) noexcept {
  return status.st_mtimespec;
}

char** environment() noexcept {
  return *::_NSGetEnviron();
}

#else

void confine_sigpipe(int /*descriptor*/) noexcept {}

void discard_sigpipe() noexcept {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGPIPE);
  const timespec at_once{};
  while (::sigtimedwait(&signals, nullptr, &at_once) == -1 && errno == EINTR) {
  }
}

int sync_folder(int descriptor) noexcept {
  return ::fsync(descriptor);
}

timespec modified_at(const struct stat& status) noexcept {
  return status.st_mtim;
}

char** environment() noexcept {
  return environ;
}

#endif

// POSIX has no such call.
std::string program_name() {
#ifdef __linux__
  const char* name = program_invocation_short_name;
#else
  const char* name = ::getprogname();
#endif
  return name == nullptr ? "" : name;
}

}  // namespace postrider::os
