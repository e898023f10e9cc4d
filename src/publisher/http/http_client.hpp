#pragma once
/// \file
/// Concurrent requests to one host over libcurl's multi interface, for every publisher that speaks
/// HTTP. It has no thread: requests move only within `collect`.
///
/// Thread safety: one thread at a time, except `wake`.

#include <atomic>
#include <map>
#include <memory>
#include <vector>

#include <curl/curl.h>

#include "base/mutex.hpp"
#include "publisher/http/http_transfer.hpp"

namespace postrider::http {

class Client {
 public:
  explicit Client(RequestSettings settings);
  ~Client();

  [[nodiscard]] const RequestSettings& settings() const noexcept { return settings_; }

  /// The caller bounds how many requests run at once.
  void begin(const Request& request);
  /// Moves all requests as far as they go without waiting, and returns those that have ended.
  [[nodiscard]] std::vector<Response> collect();
  /// Until `collect` has something to do, `wake` is called, or `most` has passed.
  void wait(milliseconds most);
  void wake() noexcept;
  /// Whether `wake` was called since this was last asked.
  [[nodiscard]] bool take_wake() noexcept { return woken_.exchange(false); }
  /// Abandons running requests, which get no response, and ends all connections.
  void disconnect();

 private:
  struct FreeMulti {
    void operator()(CURLM* multi) const noexcept { curl_multi_cleanup(multi); }
  };
  using Multi = std::unique_ptr<CURLM, FreeMulti>;

  [[nodiscard]] Multi make_multi() const;
  void drop_transfers() noexcept;

  const RequestSettings settings_;
  std::vector<std::unique_ptr<Transfer>> idle_;
  std::map<CURL*, std::unique_ptr<Transfer>> running_;
  std::atomic<bool> woken_{false};
  Mutex multi_mutex_;  ///< `wake` comes from other threads, and `disconnect` makes a new one
  Multi multi_;
};

}  // namespace postrider::http
