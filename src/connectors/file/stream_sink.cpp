#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <map>
#include <utility>
#include <vector>

#include "base/mutex.hpp"
#include "base/sigpipe_guard.hpp"
#include "base/system.hpp"
#include "connectors/file/file_errors.hpp"
#include "connectors/file/line_sink.hpp"

namespace postrider::file {
namespace {

// Standard output has no O_NONBLOCK, and setting it would change it for everybody who shares the
// terminal. A pipe that is reported as writable takes this much without blocking.
constexpr std::size_t chunk_bytes = PIPE_BUF;
constexpr std::int64_t turn_retry_ms = 2;

/// The routes and stores of a process take turns at a stream, so that their lines do not mix.
struct SharedStream {
  Mutex mutex;
  std::vector<const LineSink*> queue POSTRIDER_GUARDED_BY(mutex);  ///< The first one may write.
  bool is_inside_line = false;  ///< Only the first of the queue uses it.
};

std::shared_ptr<SharedStream> shared_stream(int descriptor) {
  static Mutex mutex;
  static auto& streams = *new std::map<std::pair<dev_t, ino_t>, std::weak_ptr<SharedStream>>;
  struct stat status {};
  ::fstat(descriptor, &status);  // The first write reports a bad descriptor.
  const MutexLock lock(mutex);
  std::erase_if(streams, [](const auto& entry) { return entry.second.expired(); });
  auto& known = streams[{status.st_dev, status.st_ino}];
  auto stream = known.lock();
  if (!stream) known = stream = std::make_shared<SharedStream>();
  return stream;
}

class StreamSink final : public LineSink {
 public:
  StreamSink(int descriptor, std::string shown_name, FileCalls calls)
      : descriptor_(descriptor), shown_name_(std::move(shown_name)), calls_(calls) {}
  ~StreamSink() override { leave_queue(); }
  StreamSink(const StreamSink&) = delete;
  StreamSink& operator=(const StreamSink&) = delete;

  Result<void> open() override { return {}; }

  Appended append(std::string_view text, Deadline deadline, int wake_fd) override {
    const SigpipeGuard guard(descriptor_);
    Appended appended;
    if (!is_writing_ && await_turn(deadline, wake_fd)) {
      if (stream_->is_inside_line) appended.error = write_all("\n", deadline, wake_fd).error;
      is_writing_ = !stream_->is_inside_line;
    }
    if (is_writing_) appended = write_all(text, deadline, wake_fd);
    if (!is_writing_ || appended.error || !stream_->is_inside_line) leave_queue();
    return appended;
  }

  void abandon_line() override { leave_queue(); }
  void close() override {}

 private:
  bool await_turn(Deadline deadline, int wake_fd) {
    while (!join_queue()) {
      pollfd wake{wake_fd, POLLIN, 0};
      const auto left = std::min<std::int64_t>(deadline.remaining().count(), turn_retry_ms);
      if (left == 0 || ::poll(&wake, 1, static_cast<int>(left)) > 0) return false;
      if (!wait_writable(deadline, wake_fd)) return false;
    }
    return true;
  }

  /// Returns whether this sink is the first.
  bool join_queue() {
    const MutexLock lock(stream_->mutex);
    if (std::ranges::count(stream_->queue, this) == 0) stream_->queue.push_back(this);
    return stream_->queue.front() == this;
  }

  void leave_queue() {
    is_writing_ = false;
    const MutexLock lock(stream_->mutex);
    std::erase(stream_->queue, this);
  }

  Appended write_all(std::string_view text, Deadline deadline, int wake_fd) {
    Appended appended;
    while (appended.accepted < text.size() && wait_writable(deadline, wake_fd)) {
      const auto chunk = text.substr(appended.accepted, chunk_bytes);
      const auto count = calls_.write(descriptor_, chunk.data(), chunk.size());
      if (count > 0) {
        appended.accepted += static_cast<std::size_t>(count);
        stream_->is_inside_line = text[appended.accepted - 1] != '\n';
      }
      if (count < 0 && errno != EINTR && errno != EAGAIN) {
        appended.error = file_error(errno, shown_name_);
        break;
      }
    }
    return appended;
  }

  bool wait_writable(Deadline deadline, int wake_fd) const {
    std::array<pollfd, 2> watched{{{descriptor_, POLLOUT, 0}, {wake_fd, POLLIN, 0}}};
    const auto patience = std::min<std::int64_t>(deadline.remaining().count(), INT_MAX);
    const int ready = ::poll(watched.data(), watched.size(), static_cast<int>(patience));
    // A pipe without reader is an error condition, which the write then names.
    return ready > 0 && watched[0].revents != 0;
  }

  const int descriptor_;
  const std::string shown_name_;
  const FileCalls calls_;
  const std::shared_ptr<SharedStream> stream_ = shared_stream(descriptor_);
  bool is_writing_ = false;  ///< It keeps its turn between calls until its line is complete.
};

}  // namespace

std::unique_ptr<LineSink> make_stream_sink(int descriptor, std::string shown_name,
                                           FileCalls calls) {
  return std::make_unique<StreamSink>(descriptor, std::move(shown_name), calls);
}

FileCalls system_calls() noexcept {
  return {::write, os::sync_file, ::ftruncate};
}

}  // namespace postrider::file
