#pragma once
/// \file
/// One request at a time over one handle of libcurl, which a publisher uses again and again.
///
///   idle ──begin──▶ connecting ──(the connection is there)──▶ sent ──end──▶ idle
///
/// The step to "sent" is libcurl's word that it is about to write (CURLOPT_PREREQFUNCTION): before
/// it a failure is an outage, behind it the endpoint may have the message. It is made once: on a
/// connection that turns out to be dead libcurl would write the request again by itself, and a
/// repetition is the relay's to decide. It may do so only if it could write nothing at all.

#include <array>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <curl/curl.h>

#include <postrider/message.hpp>
#include <postrider/publisher/http.hpp>

#include "connectors/http/http_addresses.hpp"
#include "connectors/http/http_answer.hpp"
#include "connectors/http/http_message.hpp"

namespace postrider::http {

/// What all requests of a publisher have in common; made from valid options.
struct RequestSettings {
  HttpOptions options;
  std::string authority;  ///< host and port: how messages name the endpoint
  AddressGuard guard;
  StatusTable statuses;
  HeaderSettings headers;
  WebhookKeys keys;
  /// Limits the time from having a connection to the end of the response headers.
  std::optional<milliseconds> header_timeout = std::nullopt;
  /// Limits the time for the response body. The status counts even if the body is cut off.
  std::optional<milliseconds> body_timeout = std::nullopt;
  /// A connection that was idle for longer is not reused, because it may have died silently.
  std::chrono::seconds max_idle{30};
  std::size_t max_body_bytes = Answer::most_body_bytes;  ///< of a response
  bool uses_proxy_variables = false;  ///< https_proxy and no_proxy apply instead of the options
};

/// What libcurl needs to sign a request with AWS Signature Version 4.
struct AwsSigningKey {
  std::string scope;  ///< "aws:amz:REGION:SERVICE"
  std::string access_key_id;
  std::string secret_access_key;
};

/// One POST, or a GET if it has no body.
struct Request {
  AttemptId attempt;
  std::string url;
  HeaderLines lines;
  std::shared_ptr<const std::string> body;
  std::optional<milliseconds> timeout;  ///< for the whole request
  /// Either all requests of a client have one, or none.
  std::optional<AwsSigningKey> signing_key = std::nullopt;
  /// Ends the request before its first byte, so that a response with `connected` shows only that
  /// the endpoint is reachable.
  bool connect_only = false;
  const char* method = nullptr;  ///< a literal that replaces POST or GET
};

/// What became of a request: a fault, or a status with its answer.
struct Response {
  AttemptId attempt;
  std::optional<Outcome> fault;
  int status = 0;
  Answer answer;  ///< may be cut short
  CURLcode native_code = CURLE_OK;
  bool sent = false;       ///< whether any part of the request may have reached the endpoint
  bool connected = false;  ///< only with `Request::connect_only`
};

/// Not movable: libcurl holds its address.
class Transfer {
 public:
  /// `settings` is borrowed and must outlive this.
  explicit Transfer(const RequestSettings& settings);
  Transfer(const Transfer&) = delete;
  Transfer& operator=(const Transfer&) = delete;
  ~Transfer() = default;

  /// Makes the handle ready for `request`.
  void begin(Request request);
  /// What became of it, with what libcurl said. Idle from here on.
  [[nodiscard]] Response end(CURLcode code);

  [[nodiscard]] CURL* handle() const noexcept { return handle_.get(); }
  [[nodiscard]] AttemptId attempt() const noexcept { return attempt_; }
  /// When `header_timeout` or `body_timeout` expires. libcurl has neither, so the caller ends the
  /// request then.
  [[nodiscard]] std::optional<Instant> deadline() const noexcept { return deadline_; }

 private:
  struct FreeHandle {
    void operator()(CURL* handle) const noexcept { curl_easy_cleanup(handle); }
  };
  struct FreeUrl {
    void operator()(CURLU* url) const noexcept { curl_url_cleanup(url); }
  };

  // Called by C, which no exception may cross.
  static curl_socket_t open_socket(void* self, curlsocktype purpose,
                                   curl_sockaddr* address) noexcept;
  static int on_connected(void* self, char* their_address, char* our_address, int their_port,
                          int our_port) noexcept;
  static std::size_t on_header(char* bytes, std::size_t size, std::size_t count,
                               void* self) noexcept;
  static std::size_t on_body(char* bytes, std::size_t size, std::size_t count, void* self) noexcept;

  template <class Value>
  void set(CURLoption option, Value value);
  void set_up();
  void set_up_tls();
  void set_url(std::string url);
  void set_lines(HeaderLines lines);
  void set_body(std::shared_ptr<const std::string> body);
  void set_deadline(std::optional<milliseconds> timeout) noexcept;
  [[nodiscard]] int status() const;
  [[nodiscard]] long number(CURLINFO info) const;
  [[nodiscard]] CURLcode real_cause(CURLcode code) const;
  [[nodiscard]] bool has_written() const;
  [[nodiscard]] Outcome fault_of(CURLcode code) const;

  const RequestSettings& settings_;
  std::string url_;
  std::unique_ptr<CURLU, FreeUrl> parsed_url_;
  HeaderLines lines_;
  std::vector<curl_slist> links_;  ///< `lines_` as libcurl reads them
  std::array<char, CURL_ERROR_SIZE> error_message_{};
  std::unique_ptr<CURL, FreeHandle> handle_;
  AttemptId attempt_;
  std::shared_ptr<const std::string> body_;
  Answer answer_;
  std::optional<Instant> deadline_;
  bool sent_ = false;
  bool connect_only_ = false;
  bool connected_ = false;
  bool refused_address_ = false;  ///< at least one of the name's addresses
  bool opened_socket_ = false;    ///< and of at least one it was not
};

}  // namespace postrider::http
