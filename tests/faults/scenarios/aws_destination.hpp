#pragma once
/// \file
/// A FIFO queue or topic of moto as the destination of scenarios.

#include <postrider/publisher/aws.hpp>

#include "connectors/aws/aws_options.hpp"
#include "connectors/aws/aws_server.hpp"
#include "faults/scenarios/world.hpp"

namespace postrider::scenarios {

class AwsDestination final : public DestinationHarness {
 public:
  explicit AwsDestination(const std::string& service) : url_(server_.create(service, true)) {}

  std::unique_ptr<Publisher> open_publisher() override {
    auto options = testing::aws_options<AwsOptions>(url_, server_.port());
    options.deduplicate = false;  // Scenarios count the copies that the relay sends.
    return one_at_a_time(make_aws_publisher(options));
  }
  std::vector<std::string> received_ids() override {
    std::vector<std::string> ids;
    for (const auto& message : server_.received(url_))
      ids.push_back(message.event_id);
    return ids;
  }

  /// `service` is "sqs" or "sns".
  [[nodiscard]] static DestinationKind kind(const std::string& service) {
    return {service, [service] { return std::make_unique<AwsDestination>(service); },
            [] { return testing::AwsServer::shared() != nullptr; }};
  }

 private:
  testing::AwsServer& server_ = *testing::AwsServer::shared();
  std::string url_;
};

}  // namespace postrider::scenarios
