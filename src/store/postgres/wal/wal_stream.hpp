#pragma once
/// \file
/// One replication connection, read by a thread of its own into a bounded queue.
///
/// While the queue is full the socket is not read, which holds the server back. Feedback is sent
/// regardless, so that the server does not time out a slow relay. A stream that failed stays so.
///
/// Thread safety: one thread at a time; `wake` is called by the stream's thread.

#include <atomic>
#include <cstddef>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <thread>

#include "base/bell.hpp"
#include "base/mutex.hpp"
#include "store/postgres/connection/postgres_socket.hpp"
#include "store/postgres/wal/pgoutput.hpp"

namespace postrider::store::postgres {

class WalStream {
 public:
  /// The queue is full at either bound: a few batches, so that decoding overlaps with settling.
  static constexpr std::size_t most_records = 8192;
  static constexpr std::size_t most_bytes = 2U << 20U;

  struct Options {
    std::string conninfo;
    SchemaNames names;
    std::string slot;  ///< also the publication; goes into SQL as it is
    milliseconds timeout{0};
    std::size_t first_host = 0;
  };

  /// Connects in the background and reads from the slot's confirmed position. Calls `wake` when it
  /// has started, has failed, or has queued more than a boundary.
  WalStream(Options options, std::function<void()> wake);
  ~WalStream();
  WalStream(const WalStream&) = delete;
  WalStream& operator=(const WalStream&) = delete;

  [[nodiscard]] bool started() const { return started_; }
  [[nodiscard]] std::optional<Error> failure() const;
  /// Whether more than a boundary is queued.
  [[nodiscard]] bool has_changes() const;
  [[nodiscard]] std::deque<WalRecord> take();

  /// Lets the server forget the log before `lsn`.
  void confirm(Lsn lsn);
  /// Calls `wake` once more in a few milliseconds.
  void wake_again();

 private:
  void run();
  Result<void> start();
  Result<void> command(const std::string& text, Deadline deadline);
  Result<void> receive();
  Result<void> read_available();
  Result<void> send_feedback();
  void wait();
  void push(WalRecord record, std::size_t bytes);
  [[nodiscard]] bool full() const;
  [[nodiscard]] Error last_error(pg_result* result) const;

  const Options options_;
  const std::function<void()> wake_;

  // Of the thread alone.
  ConnectionHandle connection_{nullptr, nullptr};
  PgoutputDecoder decoder_;
  Deadline silent_after_;
  Deadline feedback_due_;
  Lsn reported_ = 0;

  Bell bell_;
  std::atomic<bool> started_ = false;
  std::atomic<bool> stopping_ = false;
  std::atomic<bool> wake_again_ = false;
  std::atomic<Lsn> confirmed_ = 0;  // the server ignores 0
  mutable Mutex mutex_;
  std::deque<WalRecord> queue_ POSTRIDER_GUARDED_BY(mutex_);
  std::size_t bytes_ POSTRIDER_GUARDED_BY(mutex_) = 0;  // of the changes in the queue
  std::optional<Error> failure_ POSTRIDER_GUARDED_BY(mutex_);
  std::thread thread_;
};

}  // namespace postrider::store::postgres
