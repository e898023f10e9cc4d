#include "connectors/aws/aws_credential_sources.hpp"

#include <charconv>
#include <chrono>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <postrider/clock.hpp>

#include "base/http_fields.hpp"
#include "base/timestamp_text.hpp"
#include "connectors/aws/aws_errors.hpp"
#include "connectors/aws/aws_wire.hpp"
#include "connectors/http/http_client.hpp"

namespace postrider::aws {
namespace {

constexpr milliseconds response_timeout{5'000};

/// Reads the seconds of a time such as 2026-01-01T00:00:00.123Z or 2026-01-01T09:00:00+09:00.
std::optional<Timestamp> parse_expiration(std::string_view text) {
  constexpr std::size_t up_to_seconds = 19;
  const auto local = parse_timestamp(std::string(text.substr(0, up_to_seconds)) + ".000000Z");
  const auto sign = text.find_first_of("+-", up_to_seconds);
  if (!local || sign == std::string_view::npos) return local;
  std::string digits(text.substr(sign + 1));
  std::erase(digits, ':');
  digits.resize(4, '0');
  int hhmm = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), hhmm);
  const std::chrono::minutes ahead(hhmm / 100 * 60 + hhmm % 100);
  return text[sign] == '+' ? *local - ahead : *local + ahead;
}

/// Returns the body of the response.
Result<std::string> ask_for_credentials(const AwsConnectionOptions& options, std::string_view whom,
                                        http::Request request) {
  auto settings = http_settings(options, request.url, 1);
  if (!settings) return no_credentials(fmt::format("The URL of {} is invalid. Correct it.", whom));
  request.timeout = options.connect_timeout + response_timeout;
  const auto response = http::Client(std::move(settings).value()).perform(std::move(request));
  if (has_succeeded(response)) return response.answer.body();
  const auto cause = error_of(response);
  if (response.fault || cause.disposition == Disposition::in_doubt ||
      cause.code == ErrorCode::busy) {
    return Error{ErrorCode::unavailable, Disposition::retry,
                 fmt::format("No AWS credentials came from {}. {}", whom, cause.message), "aws",
                 cause.native_code};
  }
  return no_credentials(
      fmt::format("The request for AWS credentials was refused by {} with {}. Check the role, its "
                  "trust policy and the token or keys.",
                  whom, cause.native_code));
}

Result<Credentials> credentials_in(const Result<std::string>& body, const std::string& source) {
  if (!body) return body.error();
  const auto json = parse_json(*body);
  return checked({json_string(json, "AccessKeyId"), json_string(json, "SecretAccessKey"),
                  json_string(json, "Token"), source,
                  parse_expiration(json_string(json, "Expiration"))});
}

std::string role_form(std::string_view action, Profile& role) {
  auto form = fmt::format("Action={}&Version=2011-06-15", action);
  const auto& session = role["role_session_name"];
  append_form_field(form, "RoleArn", role["role_arn"]);
  append_form_field(form, "RoleSessionName", session.empty() ? "postrider" : session);
  return form;
}

/// `signer` is null for a request that needs no signature.
Result<Credentials> ask_sts(const AwsConnectionOptions& options, const Address& address,
                            std::string form, const Credentials* signer, std::string source) {
  http::Request request{AttemptId(),
                        endpoint_of(options, address, "sts"),
                        {std::string(form_header)},
                        std::make_shared<const std::string>(std::move(form)),
                        std::nullopt};
  if (signer != nullptr) {
    request.signing_key = http::AwsSigningKey{fmt::format("aws:amz:{}:sts", address.region),
                                              signer->access_key_id, signer->secret_access_key};
    const auto& token = signer->session_token;
    if (!token.empty()) request.lines.push_back("X-Amz-Security-Token: " + token);
  }
  const auto xml = ask_for_credentials(options, "STS", std::move(request));
  if (!xml) return xml.error();
  const auto field = [&](std::string_view name) { return std::string(xml_element(*xml, name)); };
  return checked({field("AccessKeyId"), field("SecretAccessKey"), field("SessionToken"),
                  std::move(source), parse_expiration(field("Expiration"))});
}

std::string metadata_endpoint(const AwsConnectionOptions& options, const SharedFiles& files) {
  auto url = setting_of(options, files, "AWS_EC2_METADATA_SERVICE_ENDPOINT",
                        "ec2_metadata_service_endpoint");
  const auto mode = setting_of(options, files, "AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE",
                               "ec2_metadata_service_endpoint_mode");
  if (url.empty())
    url = lower_case(mode) == "ipv6" ? "http://[fd00:ec2::254]" : "http://169.254.169.254";
  return url.ends_with('/') ? url : url + '/';
}

}  // namespace

Error no_credentials(std::string message) {
  return {ErrorCode::auth_failed, Disposition::stop, std::move(message), "aws", ""};
}

Result<Credentials> checked(Credentials found) {
  if (is_http_token(found.access_key_id) && !found.secret_access_key.empty() &&
      (found.session_token.empty() || is_http_field_value(found.session_token))) {
    return found;
  }
  return no_credentials(fmt::format(
      "The AWS credentials from {} are incomplete or malformed. Correct them.", found.source));
}

Result<Credentials> assume_role_with_token(const AwsConnectionOptions& options,
                                           const Address& address, Profile role) {
  if (role["role_arn"].empty()) {
    return no_credentials("The web identity token has no role. Set AWS_ROLE_ARN or role_arn.");
  }
  const auto token = read_small_file(role["web_identity_token_file"]);  // Kubernetes rotates it.
  if (!token) {
    return no_credentials("The web identity token file cannot be read. Check path and mode.");
  }
  auto form = role_form("AssumeRoleWithWebIdentity", role);
  append_form_field(form, "WebIdentityToken", *token);
  return ask_sts(options, address, std::move(form), nullptr, "the web identity token");
}

Result<Credentials> assume_role(const AwsConnectionOptions& options, const Address& address,
                                Profile role, const Credentials& source) {
  auto form = role_form("AssumeRole", role);
  for (const auto& [name, key] :
       {std::pair("ExternalId", "external_id"), std::pair("DurationSeconds", "duration_seconds")}) {
    if (role.contains(key)) append_form_field(form, name, role[key]);
  }
  return ask_sts(options, address, std::move(form), &source, "the role " + role["role_arn"]);
}

Result<Credentials> ask_container(const AwsConnectionOptions& options, const std::string& url) {
  const auto file = variable(options, "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE");
  const auto token = file.empty()
                         ? std::optional(variable(options, "AWS_CONTAINER_AUTHORIZATION_TOKEN"))
                         : read_small_file(file);
  if (!token || (!token->empty() && !is_http_field_value(*token))) {
    return no_credentials(
        "The container's authorization token is unreadable or has a line break. Check "
        "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE.");
  }
  http::HeaderLines lines;
  if (!token->empty()) lines.push_back("Authorization: " + *token);
  const std::string source = "the container's endpoint";
  return credentials_in(
      ask_for_credentials(options, source,
                          {AttemptId(), url, std::move(lines), nullptr, std::nullopt}),
      source);
}

Result<Credentials> ask_instance(const AwsConnectionOptions& options, const SharedFiles& files) {
  if (lower_case(variable(options, "AWS_EC2_METADATA_DISABLED")) == "true") {
    return no_credentials(
        "The instance's role is wanted, but AWS_EC2_METADATA_DISABLED is true. Remove one of "
        "them.");
  }
  const std::string source = "the instance metadata service";
  const auto base = metadata_endpoint(options, files) + "latest/";
  http::Request session{AttemptId(),
                        base + "api/token",
                        {"X-aws-ec2-metadata-token-ttl-seconds: 60"},
                        std::make_shared<const std::string>(),
                        std::nullopt};
  session.method = "PUT";
  const auto token = ask_for_credentials(options, source, std::move(session));
  if (!token) return token.error();
  const auto malformed = [] {
    return no_credentials(
        "The instance metadata service named no role. Attach one to the instance.");
  };
  if (!is_http_field_value(*token)) return malformed();
  const auto get = [&](const std::string& name) {
    return ask_for_credentials(options, source,
                               {AttemptId(),
                                base + "meta-data/iam/security-credentials/" + name,
                                {"X-aws-ec2-metadata-token: " + *token},
                                nullptr,
                                std::nullopt});
  };
  const auto roles = get("");
  if (!roles) return roles.error();
  const auto role = roles->substr(0, roles->find_first_of("\r\n"));
  if (role.empty() || role.find_first_of(" /?#") != std::string::npos) return malformed();
  auto found = credentials_in(get(role), "the instance's role");
  // While AWS cannot issue new credentials, the service repeats expired ones, which AWS accepts.
  // Without an expiry they are read again every minute, and not before each request.
  if (found && found->expires_at && *found->expires_at <= system_clock().wall()) {
    found->expires_at.reset();
  }
  return found;
}

}  // namespace postrider::aws
