#pragma once
/// \file
/// Concurrent requests to one host over libcurl's multi interface, for webhooks, Telegram, AWS
/// and HTTP jobs. It has no thread: requests move only within `collect`.
///
/// Thread safety: one thread at a time, except `wake`.

#include <poll.h>

#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include <curl/curl.h>

#include "base/bell.hpp"
#include "connectors/http/http_transfer.hpp"

namespace postrider::http {

class Client {
 public:
  explicit Client(RequestSettings settings);
  ~Client();

  [[nodiscard]] const RequestSettings& settings() const noexcept { return settings_; }

  /// The caller bounds how many requests run at once.
  void begin(Request request);
  /// Moves requests as far as they go, and returns some that have ended; perhaps none.
  /// Blocking: until one can move, `wake` is called, `bell` (may be null) rings, or `most` has
  ///   passed.
  [[nodiscard]] std::vector<Response> collect(milliseconds most, const Bell* bell = nullptr);
  /// Runs one request to its end. Requires: it has a timeout, and no other request is running.
  [[nodiscard]] Response perform(Request request);
  /// Ends a running request at once and closes its connection. Returns nothing if it is not
  /// running. The response has the status only if that had already arrived.
  [[nodiscard]] std::optional<Response> cancel(AttemptId attempt);
  void wake() noexcept;
  /// Whether `wake` was called since this was last asked.
  [[nodiscard]] bool take_wake() noexcept { return woken_.exchange(false); }
  /// Abandons running requests, which get no response, and ends all connections.
  void disconnect();

 private:
  class Pool;
  struct Running {
    std::unique_ptr<Transfer> transfer;
    Pool* pool;
  };
  struct ReadySocket {
    pollfd socket;
    Pool* pool;
  };

  [[nodiscard]] std::unique_ptr<Pool> make_first_pool() const;
  [[nodiscard]] Pool& pool_with_room();
  void drop_unused_pools();
  [[nodiscard]] std::vector<ReadySocket> await_sockets(milliseconds most, const Bell* bell);
  void take_ended(Pool& pool, std::vector<Response>& responses);
  [[nodiscard]] std::optional<Instant> take_overdue(std::vector<Response>& responses);
  [[nodiscard]] Response end_transfer(CURL* handle, CURLcode code);
  void drop_transfers() noexcept;

  const RequestSettings settings_;
  std::vector<std::unique_ptr<Transfer>> idle_;
  std::map<CURL*, Running> running_;
  std::atomic<bool> woken_{false};
  Bell bell_;
  std::vector<std::unique_ptr<Pool>> pools_;  ///< at least one
};

}  // namespace postrider::http
