#pragma once
/// \file
/// moto as SQS and SNS, with signature checks. aws_server.py describes it.

#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include <postrider/testing/publisher_conformance.hpp>

#include "support/servers/server_process.hpp"

namespace postrider::testing {

class AwsServer : public ServerProcess {
 public:
  /// It takes seconds to start, so the tests of a program share one. Without moto it returns null,
  /// and skips the running test, or fails it where CI is set.
  [[nodiscard]] static AwsServer* shared();

  /// Creates a queue, and returns its URL. For "sns" it returns that of a topic that feeds it.
  [[nodiscard]] std::string create(const std::string& service, bool fifo);
  /// What is in the queue of `url`, decoded by the server.
  [[nodiscard]] std::vector<Received> received(const std::string& url) const;
  /// Calls a method of `Control`.
  nlohmann::json control(const std::string& method, const nlohmann::json& arguments) const;

 private:
  explicit AwsServer(const std::string& python);

  int queues_ = 0;
};

}  // namespace postrider::testing
