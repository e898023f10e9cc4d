#include "connectors/file/file_publisher.hpp"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <deque>
#include <filesystem>

#include "base/bell.hpp"
#include "connectors/common/run_tally.hpp"
#include "connectors/file/file_errors.hpp"
#include "values/event_line.hpp"

namespace postrider::file {
namespace {

// A line that was given and has no outcome yet. The lines stand in `text_` one behind the other.
struct InFlight {
  AttemptId attempt;
  std::size_t end = 0;  // of its line in `text_`
  Instant due;
};

class FilePublisher final : public Publisher {
 public:
  FilePublisher(FileOptions options, FileCalls calls)
      : window_(std::clamp<std::size_t>(options.window, 1, 10'000)),
        path_(std::move(options.path)),
        regular_(!path_.empty()),
        sink_(regular_ ? make_path_sink(path_, calls)
                       : make_stream_sink(STDOUT_FILENO, "standard output", calls)) {}

  PublisherTraits traits() const override {
    PublisherTraits traits;
    traits.name = regular_ ? "file" : "stdout";
    traits.window = window_;
    traits.durable = regular_;
    traits.takes_runs = true;  // A failure ends every line behind it.
    return traits;
  }

  Result<void> submit(std::span<const Message> messages, Deadline) override {
    if (auto opened = sink_->open(); !opened) return opened;
    const publisher::RunTally::Send send = [this](const Message& one) { return accept(one); };
    for (const auto& message : messages)
      runs_.send(message, send);
    return {};
  }

  std::vector<MessageOutcome> poll(Deadline deadline) override {
    do {
      if (in_flight_.empty()) {
        if (ready_.empty()) wait_for_wake(deadline);
        break;
      }
      append(std::min({deadline, first_timeout()}, by_remaining));
      expire();
    } while (ready_.empty() && !deadline.passed() && !woken());
    wake_.silence();
    return runs_.fold(std::exchange(ready_, {}));
  }

  void wake() noexcept override { wake_.ring(); }

  std::vector<MessageOutcome> close(Deadline) override {
    give_up(Outcome::unknown("closed", "The destination was closed before the line was written."));
    sink_->close();
    return runs_.fold(std::exchange(ready_, {}));
  }

  Result<std::string> check_destination(const Event* /*event*/, Deadline /*deadline*/) override {
    if (!regular_) return std::string("Events go to the relay's standard output.");
    if (::access(path_.c_str(), W_OK) == 0) return std::string("The file is writable.");
    const auto folder = std::filesystem::path(path_).parent_path() / ".";
    if (errno != ENOENT || ::access(folder.c_str(), W_OK | X_OK) != 0) {
      return file_error(errno, path_);
    }
    return std::string("The file does not exist yet, and its folder is writable.");
  }

 private:
  static bool by_remaining(const Deadline& a, const Deadline& b) {
    return a.remaining() < b.remaining();
  }

  bool accept(const Message& message) {
    if (message.event->payload.size() > EventLimits::most_payload_bytes) {
      ready_.push_back({message.attempt, Outcome::rejected("too_large",
                                                           "The payload is larger "
                                                           "than 64 MiB.")});
      return false;
    }
    auto line = event_line(*message.event);
    if (!line) {
      ready_.push_back({message.attempt, Outcome::rejected("not_utf8", line.error().message)});
      return false;
    }
    text_ += *line;
    const auto due = std::chrono::steady_clock::now() + message.timeout;
    in_flight_.push_back({message.attempt, text_.size(), due});
    return true;
  }

  void append(Deadline deadline) {
    const auto rest = std::string_view(text_).substr(written_);
    const auto appended = sink_->append(rest, deadline, wake_.descriptor());
    written_ += appended.accepted;
    while (!in_flight_.empty() && in_flight_.front().end <= written_)
      finish(Outcome::confirmed());
    if (appended.error) fail(*appended.error, written_ + appended.ambiguous);
    forget_finished();
  }

  // Lines that may have arrived, as a whole or in part, are unknown; the others surely have not.
  void fail(const Error& error, std::size_t reached) {
    std::size_t begin = front_begin_;
    while (!in_flight_.empty()) {
      const bool begun = begin < reached;
      begin = in_flight_.front().end;
      finish(begun ? Outcome::lost_connection(error.message)
                   : Outcome::unavailable(to_string(error.code), error.message));
    }
  }

  // Only a stream or a lock that somebody else holds can keep a line waiting for so long.
  void expire() {
    if (in_flight_.empty() || in_flight_.front().due > std::chrono::steady_clock::now()) return;
    if (written_ > front_begin_) sink_->abandon_line();
    give_up_stuck();
  }

  void give_up_stuck() {
    static constexpr std::string_view detail =
        "Nothing could be written before the timeout. Check that the reading process is not stuck "
        "and that no other process has locked the file.";
    while (!in_flight_.empty()) {
      const bool begun = written_ > front_begin_;
      finish(begun ? Outcome::lost_connection(detail) : Outcome::unavailable("stuck", detail));
    }
    forget_finished();
  }

  void give_up(const Outcome& outcome) {
    if (written_ > front_begin_) sink_->abandon_line();
    while (!in_flight_.empty())
      finish(outcome);
    forget_finished();
  }

  void finish(Outcome outcome) {
    ready_.push_back({in_flight_.front().attempt, std::move(outcome)});
    front_begin_ = in_flight_.front().end;
    in_flight_.pop_front();
  }

  // A stream may never run empty, so the text is not left to grow until then.
  void forget_finished() {
    text_.erase(0, front_begin_);
    for (auto& line : in_flight_)
      line.end -= front_begin_;
    written_ = std::max(written_, front_begin_) - front_begin_;
    front_begin_ = 0;
  }

  Deadline first_timeout() const {
    const auto left =
        std::chrono::ceil<milliseconds>(in_flight_.front().due - std::chrono::steady_clock::now());
    return Deadline::after(std::max(left, milliseconds::zero()));
  }

  bool wait_for_wake(Deadline deadline) const {
    pollfd watched{wake_.descriptor(), POLLIN, 0};
    const auto patience = std::min<std::int64_t>(deadline.remaining().count(), INT_MAX);
    return ::poll(&watched, 1, static_cast<int>(patience)) > 0;
  }

  bool woken() const { return wait_for_wake(Deadline::after(milliseconds::zero())); }

  publisher::RunTally runs_;
  const std::size_t window_;
  const std::string path_;
  const bool regular_;
  const std::unique_ptr<LineSink> sink_;
  Bell wake_;
  std::string text_;
  std::size_t written_ = 0;      // bytes of `text_` that the sink has accepted
  std::size_t front_begin_ = 0;  // where the first line without outcome starts
  std::deque<InFlight> in_flight_;
  std::vector<MessageOutcome> ready_;
};

}  // namespace

std::unique_ptr<Publisher> make_file_publisher(FileOptions options, FileCalls calls) {
  return std::make_unique<FilePublisher>(std::move(options), calls);
}

}  // namespace postrider::file

namespace postrider {

std::unique_ptr<Publisher> make_file_publisher(FileOptions options) {
  return file::make_file_publisher(std::move(options), file::system_calls());
}

}  // namespace postrider
