#include "store/postgres/wal/wal_stream.hpp"

#include <libpq-fe.h>
#include <poll.h>

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "store/postgres/connection/postgres_error_field.hpp"
#include "store/postgres/connection/postgres_errors.hpp"

namespace postrider::store::postgres {
namespace {

constexpr std::string_view replicating = "replication";
constexpr milliseconds most_feedback_interval{1000};
constexpr milliseconds wake_again_delay{2};

using ReplicationResult = std::unique_ptr<pg_result, decltype(&PQclear)>;

/// Sends what it can, and returns what to poll for.
short flush_and_poll_events(pg_conn* connection) {
  return static_cast<short>(PQflush(connection) == 1 ? POLLIN | POLLOUT : POLLIN);
}

}  // namespace

WalStream::WalStream(Options options, std::function<void()> wake)
    : options_(std::move(options)),
      wake_(std::move(wake)),
      decoder_(options_.names),
      silent_after_(Deadline::after(options_.timeout)),
      feedback_due_(Deadline::after(milliseconds::zero())),
      thread_([this] { run(); }) {}

WalStream::~WalStream() {
  stopping_ = true;
  bell_.ring();
  thread_.join();
}

std::optional<Error> WalStream::failure() const {
  const MutexLock lock(mutex_);
  return failure_;
}

bool WalStream::has_changes() const {
  const MutexLock lock(mutex_);
  return bytes_ > 0;
}

bool WalStream::full() const {
  const MutexLock lock(mutex_);
  return queue_.size() >= most_records || bytes_ >= most_bytes;
}

std::deque<WalRecord> WalStream::take() {
  const MutexLock lock(mutex_);
  if (std::exchange(bytes_, 0) > 0) bell_.ring();  // the thread may be waiting for room
  return std::exchange(queue_, {});
}

void WalStream::confirm(Lsn lsn) {
  confirmed_ = lsn;
  bell_.ring();
}

void WalStream::wake_again() {
  wake_again_ = true;
  bell_.ring();
}

void WalStream::run() {
  auto result = start();
  if (result) {
    started_ = true;
    wake_();
    result = receive();
  }
  connection_.reset();
  if (stopping_) return;
  {
    const MutexLock lock(mutex_);
    failure_ = result.error();
  }
  wake_();
}

Result<void> WalStream::start() {
  const auto deadline = Deadline::after(options_.timeout);
  auto host = options_.first_host;
  auto made =
      connect_to(options_.conninfo, Protocol::replication, host, deadline, bell_.descriptor());
  if (!made) return made.error();
  connection_ = std::move(made).value();
  if (PQsetnonblocking(connection_.get(), 1) != 0) return last_error(nullptr);
  // With our timeout the server frees the slot of a vanished relay in that time, and answers
  // within half of it while it decodes a large transaction.
  const auto set_timeout = fmt::format("SET wal_sender_timeout = {}", options_.timeout.count());
  if (auto set = command(set_timeout, deadline); !set) return set;
  return command(fmt::format("START_REPLICATION SLOT {0} LOGICAL 0/0 (proto_version '1', "
                             "publication_names '{0}', binary 'true')",
                             options_.slot),
                 deadline);
}

Result<void> WalStream::command(const std::string& text, Deadline deadline) {
  auto* const connection = connection_.get();
  if (PQsendQuery(connection, text.c_str()) == 0) return last_error(nullptr);
  for (;;) {
    while (PQisBusy(connection) != 0) {
      const auto events = flush_and_poll_events(connection);
      if (!wait_for_socket(connection, events, deadline, bell_.descriptor())) {
        return deadline_passed(replicating, Stage::before_commit);
      }
      if (PQconsumeInput(connection) == 0) return last_error(nullptr);
    }
    const ReplicationResult result(PQgetResult(connection), &PQclear);
    if (!result || PQresultStatus(result.get()) == PGRES_COPY_BOTH) return {};
    if (PQresultStatus(result.get()) != PGRES_COMMAND_OK) return last_error(result.get());
  }
}

Result<void> WalStream::receive() {
  silent_after_ = Deadline::after(options_.timeout);
  while (!stopping_) {
    if (auto read = read_available(); !read) return read;
    if (auto sent = send_feedback(); !sent) return sent;
    if (silent_after_.passed()) {
      return connection_lost("the server sent nothing within wal_timeout", replicating,
                             Stage::before_commit);
    }
    wait();
  }
  return {};
}

// The socket is read only when libpq's buffer holds no whole message, or that buffer would grow
// without bound behind a slow relay.
Result<void> WalStream::read_available() {
  auto* const connection = connection_.get();
  bool consumed = false;
  bool changed = false;
  while (!full()) {
    char* buffer = nullptr;
    const int size = PQgetCopyData(connection, &buffer, 1);
    const std::unique_ptr<char, decltype(&PQfreemem)> owner(buffer, &PQfreemem);
    if (size < 0) {
      const bool told = PQisBusy(connection) == 0;
      return last_error(
          ReplicationResult(told ? PQgetResult(connection) : nullptr, &PQclear).get());
    }
    if (size == 0) {
      if (std::exchange(consumed, true)) break;
      if (PQconsumeInput(connection) == 0) return last_error(nullptr);
      continue;
    }
    silent_after_ = Deadline::after(options_.timeout);
    const std::string_view message(buffer, static_cast<std::size_t>(size));
    auto record = decoder_.decode(message);
    if (!record) return record.error();
    if (!*record) continue;
    changed = changed || !std::holds_alternative<WalBoundary>(**record);
    push(std::move(**record), message.size());
  }
  if (changed) wake_();
  return {};
}

void WalStream::push(WalRecord record, std::size_t bytes) {
  const MutexLock lock(mutex_);
  if (!std::holds_alternative<WalBoundary>(record)) {
    bytes_ += bytes;
  } else if (!queue_.empty() && std::holds_alternative<WalBoundary>(queue_.back())) {
    queue_.pop_back();
  }
  queue_.push_back(std::move(record));
}

// Often enough that the server never has to ask, which it does after half the timeout.
Result<void> WalStream::send_feedback() {
  if (!feedback_due_.passed() && reported_ == confirmed_) return {};
  reported_ = confirmed_;
  feedback_due_ = Deadline::after(std::min(options_.timeout / 4, most_feedback_interval));
  const auto message = encode_feedback(reported_, system_clock().wall());
  auto* const connection = connection_.get();
  const bool sent =
      PQputCopyData(connection, message.data(), static_cast<int>(message.size())) == 1 &&
      PQflush(connection) >= 0;
  if (!sent) return last_error(nullptr);
  return {};
}

void WalStream::wait() {
  const bool reminding = wake_again_.exchange(false);
  const auto until = reminding ? Deadline::after(wake_again_delay) : feedback_due_;
  bool alive = true;  // silence means nothing while we do not read
  if (full()) {
    pollfd bell{bell_.descriptor(), POLLIN, 0};
    ::poll(&bell, 1, static_cast<int>(until.remaining().count()));
  } else {
    alive = wait_for_socket(connection_.get(), POLLIN, until, bell_.descriptor());
  }
  bell_.silence();
  if (alive) silent_after_ = Deadline::after(options_.timeout);
  if (reminding) wake_();
}

Error WalStream::last_error(pg_result* result) const {
  const auto state = error_field(result, PG_DIAG_SQLSTATE);
  if (state.empty()) {
    return connection_lost(PQerrorMessage(connection_.get()), replicating, Stage::before_commit);
  }
  return server_error(state, error_field(result, PG_DIAG_MESSAGE_PRIMARY), "", replicating,
                      Stage::before_commit);
}

}  // namespace postrider::store::postgres
