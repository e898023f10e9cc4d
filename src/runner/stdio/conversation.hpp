#pragma once
/// \file
/// The state of the handler protocol: which attempts are open, and what has to be sent. It has no
/// descriptor, clock or thread. It outlives the restarts of a handler.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "runner/stdio/frame_splitter.hpp"
#include "runner/stdio/handler_frames.hpp"
#include "runner/stdio/stdio_runner.hpp"

namespace postrider::runner::stdio {

struct PendingUpdate {
  AttemptId id = 0;
  AttemptUpdate change;
  std::string store;  ///< the name of the job's store, or empty
};

/// What the caller has to pass on.
struct Effects {
  std::vector<RunnerReport> reports;
  std::vector<StartReport> starts;
  std::vector<PendingUpdate> updates;
  std::string output;  ///< lines that the handler has printed
  bool stop = false;   ///< the handler has asked for a shutdown
  bool heard = false;  ///< the handler has sent a frame
};

class Conversation {
 public:
  enum class Phase : std::uint8_t { awaiting_hello, ready, refused };

  /// Ownership: borrows `options`.
  explicit Conversation(const StdioOptions& options) : options_(options) {}

  [[nodiscard]] Phase phase() const { return phase_; }
  /// Says why the phase is `refused`.
  [[nodiscard]] const std::string& refusal() const { return refusal_; }
  /// Zero before the first `hello`. A restarted handler cannot change it.
  [[nodiscard]] std::size_t slots() const { return slots_; }
  /// What the current handler has said of itself.
  [[nodiscard]] const Hello& hello() const { return hello_; }
  /// The current handler has sent `stop`.
  [[nodiscard]] bool is_leaving() const { return leaving_; }
  [[nodiscard]] bool has_waiting_tasks() const { return !waiting_.empty(); }
  [[nodiscard]] std::size_t open_attempts() const { return attempts_.size(); }
  [[nodiscard]] bool is_open(const DispatchId& dispatch) {
    return find(dispatch) != attempts_.end();
  }

  /// The task waits if the handler is not ready.
  void start(Task task);
  void cancel(const DispatchId& dispatch);
  void recall(const DispatchId& dispatch);
  void ping() { outgoing_ += ping_frame; }
  void ask_to_exit() { outgoing_ += exit_frame; }
  void receive(std::string_view bytes);
  void answer_update(AttemptId id, const Result<AttemptState>& state);

  [[nodiscard]] std::string_view unsent() const {
    return std::string_view(outgoing_).substr(sent_);
  }
  void mark_sent(std::size_t bytes);

  /// The handler is gone, and has not read the last `unread` bytes that were sent. The attempts
  /// that it has seen end with `end`. The others are given back with `reason`.
  void disconnect(const AttemptEnd& end, EndCause cause, std::size_t unread,
                  std::string_view reason);

  [[nodiscard]] Effects take_effects();
  void log(Severity severity, std::string_view kind, const StdioOptions::LogFields& fields) const;

 private:
  struct OpenAttempt {
    Task task;
    std::uint64_t frame_end = 0;  ///< the position of its `run` frame's end in the byte stream
    AttemptId place = 0;  ///< in the handler's line: the id under which its job began to wait
    bool updating = false;
    std::optional<bool> started = {};       ///< as the handler has last reported it
    std::optional<JobOutcome> result = {};  ///< waits for its update, which may hold a checkpoint
  };
  using Attempts = std::unordered_map<AttemptId, OpenAttempt>;

  void on_piece(FrameSplitter::Piece piece, std::string_view text);
  void on(const Malformed& frame);
  void on(const Hello& frame);
  void on(const AttemptResult& frame);
  void on(const Update& frame);
  void on(const Starts& frame);
  void on(const Stop& frame);
  void on(const Pong& /*frame*/) {}

  [[nodiscard]] Attempts::iterator find(const DispatchId& dispatch);
  /// Complains and returns the end if the attempt is unknown or has its result.
  [[nodiscard]] Attempts::iterator find_running(AttemptId id);
  void finish(Attempts::iterator attempt, AttemptEnd end);
  void log_exception(const Task& task, const HandlerException& exception) const;
  void complain(std::string_view code, const std::string& message);
  void reply(const std::string& frame);

  const StdioOptions& options_;
  Phase phase_ = Phase::awaiting_hello;
  std::string refusal_;
  Hello hello_;
  std::size_t slots_ = 0;
  bool starts_expected_ = false;  // because the first handler has promised them
  bool leaving_ = false;
  FrameSplitter splitter_;
  std::vector<Task> waiting_;
  Attempts attempts_;
  std::map<DeliveryId, AttemptId> places_;  // of recalled jobs, which may come back
  AttemptId last_id_ = 0;
  std::string outgoing_;
  std::size_t sent_ = 0;          // bytes of `outgoing_`
  std::uint64_t sent_total_ = 0;  // bytes of the whole stream
  std::size_t reply_bytes_ = 0;   // added since the handler last read something
  Effects effects_;
};

}  // namespace postrider::runner::stdio
