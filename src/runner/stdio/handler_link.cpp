#include "runner/stdio/handler_link.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <utility>

#include <fmt/format.h>

#include "base/utf8.hpp"
#include "runner/common/handler_process.hpp"
#include "runner/common/system_calls.hpp"

namespace postrider::runner::stdio {
namespace {

// Room for the frames of a whole batch of short jobs. The system may refuse it.
constexpr int pipe_bytes = 512 << 10;

bool is_temporary(int error) {
  return error == EAGAIN || error == EINTR;
}

}  // namespace

Result<HandlerLink> HandlerLink::to_child(const StdioOptions& options, OrphanGuard& guard) {
  const auto& name = options.command.front();
  Command command;
  command.program = find_program(name);
  if (!is_executable(command.program)) {
    return Error{ErrorCode::config_invalid, Disposition::stop,
                 fmt::format("The program '{}' is missing or not executable. Check its path and "
                             "its permissions.",
                             clean_text(name, name.size())),
                 "stdio", ""};
  }
  auto added = options.environment;
  added["POSTRIDER_STDIO"] = std::string("1");
  command.arguments = options.command;
  command.environment = handler_environment(added, options.withheld);
  command.inherit_errors = true;
  auto child = spawn(command, guard);
  if (!child) return child.error();
  HandlerLink link;
  link.ends_ = std::move(child).value();
  link.ends_.result.reset();
  fcntl(link.ends_.input.get(), F_SETPIPE_SZ, pipe_bytes);
  return link;
}

HandlerLink HandlerLink::to_parent() {
  HandlerLink link;
  link.ends_.output.reset(fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1));
  link.ends_.input.reset(fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1));
  // The pipes stay open while a fork of the parent lives, so the parent is watched too.
  link.ends_.exit = open_pidfd(getppid());
  const int frames = link.ends_.input.get();
  if (isatty(frames) == 0) fcntl(frames, F_SETFL, fcntl(frames, F_GETFL) | O_NONBLOCK);
  fcntl(frames, F_SETPIPE_SZ, pipe_bytes);
  dup2(STDERR_FILENO, STDOUT_FILENO);  // Nothing that a library prints may get between frames.
  return link;
}

std::string_view HandlerLink::read(std::span<char> buffer) {
  // An inherited standard input may be a blocking one.
  pollfd readable{read_descriptor(), POLLIN, 0};
  if (!ends_.output || (!is_child() && ::poll(&readable, 1, 0) != 1)) return {};
  const auto size = ::read(read_descriptor(), buffer.data(), buffer.size());
  if (size > 0) return {buffer.data(), static_cast<std::size_t>(size)};
  if (size == 0 || !is_temporary(errno)) ends_.output.reset();
  return {};
}

std::size_t HandlerLink::write(std::string_view bytes) {
  if (bytes.empty() || write_descriptor() < 0) return 0;
  const auto size = ::write(write_descriptor(), bytes.data(), bytes.size());
  if (size >= 0) return static_cast<std::size_t>(size);
  write_failed_ = !is_temporary(errno);
  return 0;
}

std::size_t HandlerLink::unread() const {
  struct stat status {};
  int bytes = 0;
  const int frames = ends_.input.get();
  const bool is_pipe = fstat(frames, &status) == 0 && S_ISFIFO(status.st_mode);
  return is_pipe && ioctl(frames, FIONREAD, &bytes) == 0 ? static_cast<std::size_t>(bytes) : 0;
}

void HandlerLink::kill_parent(std::int64_t pid) const {
  if (!is_child() && pid == getppid()) signal_pidfd(ends_.exit, SIGKILL);
}

void HandlerLink::kill_child() const {
  signal_group(ends_, SIGKILL);
  signal_pidfd(ends_.exit, SIGKILL);  // It may have left its group.
}

ExitStatus HandlerLink::reap_child() const {
  kill_child();
  return reap(ends_);
}

std::optional<int> HandlerLink::start_error() const {
  int error = 0;
  if (::read(ends_.start_error.get(), &error, sizeof error) <= 0) return std::nullopt;
  return error;
}

}  // namespace postrider::runner::stdio
