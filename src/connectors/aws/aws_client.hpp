#pragma once
/// \file
/// Signed requests about one queue or topic. It has no thread: requests move only within `collect`
/// and `call`.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "connectors/aws/aws_address.hpp"
#include "connectors/aws/aws_credential_cache.hpp"
#include "connectors/http/http_client.hpp"

namespace postrider::aws {

/// Thread safety: one thread at a time, except `wake`.
class Client {
 public:
  /// Requires: `faults_of(options)` is empty.
  Client(const AwsConnectionOptions& options, std::size_t connections);

  [[nodiscard]] const Address& address() const noexcept { return address_; }

  /// Must have succeeded shortly before `begin`. Blocking: see `CredentialCache::update`.
  Result<void> authenticate(Deadline deadline) { return credentials_.update(deadline); }

  /// Starts a request. `parameters` are the fields of a JSON object without its braces for SQS, and
  /// a form for SNS. The queue or topic is added here. `id` must not be zero.
  void begin(AttemptId id, std::string_view action, std::string_view parameters,
             milliseconds timeout);
  /// As `http::Client::collect`.
  [[nodiscard]] std::vector<http::Response> collect(milliseconds timeout,
                                                    const Bell* bell = nullptr);

  /// Authenticates, runs one request to its end, and returns the body of the response. Responses to
  /// other requests are kept for `collect`.
  Result<std::string> call(std::string_view action, std::string_view parameters, Deadline deadline);

  /// Checks credentials and the queue or topic, and returns a sentence about what was verified.
  Result<std::string> check_resource(Deadline deadline);

  void wake() noexcept { http_.wake(); }
  [[nodiscard]] bool take_wake() noexcept { return http_.take_wake(); }
  /// Abandons running requests and ends all connections.
  void disconnect() { http_.disconnect(); }

 private:
  [[nodiscard]] std::string body_of(std::string_view action, std::string_view parameters) const;
  [[nodiscard]] std::vector<http::Response> receive(milliseconds timeout, const Bell* bell);

  const Address address_;
  const std::string scope_;
  CredentialCache credentials_;
  http::Client http_;
  std::vector<http::Response> uncollected_;
};

}  // namespace postrider::aws
