#include "observe/lossy_sink.hpp"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <mutex>

#include <spdlog/sinks/base_sink.h>

#include "base/sigpipe_guard.hpp"

namespace postrider::observe {
namespace {

/// Outlasts a busy reader's pause, and is well below the default lease.
constexpr milliseconds reader_patience{1000};

class LossySink final : public spdlog::sinks::base_sink<std::mutex> {
 public:
  LossySink(LineFormat format, const Clock& clock) : format_(format), clock_(clock) {}

 private:
  void sink_it_(const spdlog::details::log_msg& message) override {
    const SigpipeGuard guard(STDERR_FILENO);
    if (dropped_ > 0 && write_line(report())) dropped_ = 0;
    if (dropped_ > 0 || !write_line({message.payload.data(), message.payload.size()})) ++dropped_;
  }

  void flush_() override {}

  [[nodiscard]] std::string report() const {
    return format_line(format_, clock_.wall(), Severity::warning, "log_dropped",
                       {{"lines", dropped_}});
  }

  bool write_line(const std::string& line) {
    const auto deadline = Deadline::after(dropped_ == 0 ? reader_patience : milliseconds::zero());
    const auto text = std::string(torn_ ? "\n" : "").append(line).append("\n");
    for (std::string_view rest = text; !rest.empty();) {
      const auto written = write_some(rest, deadline);
      if (written < 0 && errno == EINTR) continue;
      if (written <= 0) return false;
      rest.remove_prefix(static_cast<std::size_t>(written));
      torn_ = !rest.empty();
    }
    return true;
  }

  /// O_NONBLOCK would affect every process that shares the descriptor. A pipe that polls as
  /// writable takes PIPE_BUF bytes without blocking.
  static ssize_t write_some(std::string_view text, Deadline deadline) {
    pollfd output{STDERR_FILENO, POLLOUT, 0};
    const int ready = ::poll(&output, 1, static_cast<int>(deadline.remaining().count()));
    if (ready <= 0) return ready;
    return ::write(STDERR_FILENO, text.data(), std::min<std::size_t>(text.size(), PIPE_BUF));
  }

  LineFormat format_;
  const Clock& clock_;
  std::int64_t dropped_ = 0;
  bool torn_ = false;  ///< the last line was written in part
};

}  // namespace

std::shared_ptr<spdlog::sinks::sink> make_lossy_sink(LineFormat format, const Clock& clock) {
  return std::make_shared<LossySink>(format, clock);
}

}  // namespace postrider::observe
