#pragma once
/// \file
/// Requests and the statuses that answer them, over connections that are kept alive.

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/job.hpp>
#include <postrider/job_runner.hpp>

#include "base/http_url.hpp"

namespace postrider::runner {

struct HttpRequest {
  DispatchId id;
  std::string body;
  std::vector<std::string> header_lines = {};  ///< as libcurl reads them

  void add_header(std::string_view name, std::string_view value);
};

struct HttpSettings {
  HttpUrl url;
  std::size_t connections = 1;
  milliseconds connect_timeout{0};
  milliseconds answer_timeout{0};  ///< 0: none
  std::string ca_file;
};

/// Runs requests beside each other, by one thread. Thread safety: any thread.
class HttpExchanges {
 public:
  /// Gets one report for each request, from that thread; after `close` from the caller's.
  using OnEnd = std::function<void(std::vector<RunnerReport>)>;

  HttpExchanges(const HttpSettings& settings, OnEnd on_end);
  ~HttpExchanges();
  HttpExchanges(const HttpExchanges&) = delete;
  HttpExchanges& operator=(const HttpExchanges&) = delete;

  /// Blocking: never.
  void start(HttpRequest request);
  /// Closes the connection; the request ends as interrupted.
  void stop(const DispatchId& id);
  /// Stops everything. Idempotent.
  void close();

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

/// Whether a file holds certificates of authorities in PEM.
[[nodiscard]] bool is_ca_file(const std::string& path);

}  // namespace postrider::runner
