#include "connectors/aws/aws_client.hpp"

#include <memory>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "connectors/aws/aws_errors.hpp"
#include "connectors/aws/aws_wire.hpp"

namespace postrider::aws {
namespace {

/// Ten messages of 1 MiB fit even if JSON escapes every character.
constexpr std::size_t max_response_bytes = 64U << 20U;
/// Identifies the request of `call`.
constexpr AttemptId call_id(0);

http::RequestSettings service_settings(const AwsConnectionOptions& options, const Address& address,
                                       std::size_t connections) {
  const auto url = endpoint_of(options, address, name_of(address.service));
  auto settings = http_settings(options, url, connections).value();
  settings.max_body_bytes = max_response_bytes;
  return settings;
}

}  // namespace

Client::Client(const AwsConnectionOptions& options, std::size_t connections)
    : address_(parse_address(options.url).value()),
      scope_(fmt::format("aws:amz:{}:{}", address_.region, name_of(address_.service))),
      credentials_([options, target = address_] { return fetch_credentials(options, target); },
                   system_clock()),
      http_(service_settings(options, address_, connections)) {}

std::string Client::body_of(std::string_view action, std::string_view parameters) const {
  if (address_.service == Service::sqs) {
    return fmt::format(R"({{"QueueUrl":"{}{}/{}",{}}})", http_.settings().options.url,
                       address_.account, address_.name, parameters);
  }
  auto form = fmt::format("Action={}&Version=2010-03-31", action);
  append_form_field(form, "TopicArn", address_.arn());
  if (!parameters.empty()) form.append(1, '&').append(parameters);
  return form;
}

// There is no line that removes a header, such as "Expect:", because older versions of libcurl
// sign such a header and then leave it out.
void Client::begin(AttemptId id, std::string_view action, std::string_view parameters,
                   milliseconds timeout) {
  const auto& key = credentials_.current();
  http::HeaderLines lines;
  if (address_.service == Service::sqs) {
    lines.emplace_back("Content-Type: application/x-amz-json-1.0");
    lines.push_back(fmt::format("X-Amz-Target: AmazonSQS.{}", action));
  } else {
    lines.emplace_back(form_header);
  }
  if (!key.session_token.empty()) lines.push_back("X-Amz-Security-Token: " + key.session_token);
  http_.begin({id, http_.settings().options.url, std::move(lines),
               std::make_shared<const std::string>(body_of(action, parameters)), timeout,
               http::AwsSigningKey{scope_, key.access_key_id, key.secret_access_key}});
}

std::vector<http::Response> Client::receive(milliseconds timeout, const Bell* bell) {
  auto responses = http_.collect(timeout, bell);
  for (const auto& response : responses) {
    if (!has_succeeded(response) && error_of(response).code == ErrorCode::auth_failed) {
      credentials_.invalidate();
    }
  }
  return responses;
}

std::vector<http::Response> Client::collect(milliseconds timeout, const Bell* bell) {
  return uncollected_.empty() ? receive(timeout, bell) : std::exchange(uncollected_, {});
}

Result<std::string> Client::call(std::string_view action, std::string_view parameters,
                                 Deadline deadline) {
  if (auto ready = authenticate(deadline); !ready) return std::move(ready).error();
  begin(call_id, action, parameters, deadline.remaining());
  std::optional<http::Response> own;
  while (!own) {  // libcurl ends the request at the deadline.
    for (auto& response : receive(std::chrono::seconds(1), nullptr)) {
      if (response.attempt == call_id) {
        own = std::move(response);
      } else {
        uncollected_.push_back(std::move(response));
      }
    }
  }
  if (!has_succeeded(*own)) return error_of(*own);
  return own->answer.body();
}

Result<std::string> Client::check_resource(Deadline deadline) {
  const bool is_queue = address_.service == Service::sqs;
  const std::string_view action = is_queue ? "GetQueueAttributes" : "GetTopicAttributes";
  const std::string_view noun = is_queue ? "queue" : "topic";
  const auto found = call(action, is_queue ? R"("AttributeNames":["QueueArn"])" : "", deadline);
  if (!found && found.error().code != ErrorCode::permission_denied) return found.error();
  const auto login =
      fmt::format("AWS accepted the credentials from {}.", credentials_.current().source);
  if (found) return fmt::format("{} The {} {} exists.", login, noun, address_.name);
  return fmt::format("{} The {} was not checked, because they do not allow {}:{}.", login, noun,
                     name_of(address_.service), action);
}

}  // namespace postrider::aws
