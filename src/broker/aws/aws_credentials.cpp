#include "broker/aws/aws_credentials.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/http_fields.hpp"
#include "base/http_url.hpp"
#include "base/timestamp_text.hpp"
#include "broker/aws/aws_errors.hpp"
#include "broker/aws/aws_profile.hpp"
#include "broker/aws/aws_wire.hpp"
#include "publisher/http/http_client.hpp"

namespace postrider::aws {
namespace {

constexpr milliseconds response_timeout{5'000};

Error no_credentials(std::string message) {
  return {ErrorCode::auth_failed, Disposition::stop, std::move(message), "aws", ""};
}

/// Reads the seconds of a time in UTC, such as 2026-01-01T00:00:00.123Z.
std::optional<Timestamp> parse_expiration(std::string_view text) {
  constexpr std::size_t up_to_seconds = 19;
  return parse_timestamp(std::string(text.substr(0, up_to_seconds)) + ".000000Z");
}

/// The key's id and the token become parts of headers.
Result<Credentials> checked(Credentials found) {
  if (is_http_token(found.access_key_id) && !found.secret_access_key.empty() &&
      (found.session_token.empty() || is_http_field_value(found.session_token))) {
    return found;
  }
  return no_credentials(fmt::format(
      "The AWS credentials from {} are incomplete or malformed. Correct them.", found.source));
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
      fmt::format("The request for AWS credentials was refused by {} with {}. Check the token and "
                  "the role's trust policy.",
                  whom, cause.native_code));
}

struct WebIdentity {
  std::string token_file;
  std::string role_arn;
  std::string session_name;
};

Result<Credentials> assume_role(const AwsConnectionOptions& options, const Address& address,
                                const WebIdentity& identity) {
  if (identity.role_arn.empty()) {
    return no_credentials("The web identity token has no role. Set AWS_ROLE_ARN or role_arn.");
  }
  const auto token = read_small_file(identity.token_file);  // Kubernetes rotates it.
  if (!token) {
    return no_credentials("The web identity token file cannot be read. Check path and mode.");
  }
  std::string form = "Action=AssumeRoleWithWebIdentity&Version=2011-06-15";
  append_form_field(form, "RoleArn", identity.role_arn);
  append_form_field(form, "RoleSessionName",
                    identity.session_name.empty() ? "postrider" : identity.session_name);
  append_form_field(form, "WebIdentityToken", *token);
  const auto xml = ask_for_credentials(options, "STS",
                                       {AttemptId(),
                                        endpoint_of(options, address, "sts"),
                                        {std::string(form_header)},
                                        std::make_shared<const std::string>(std::move(form)),
                                        std::nullopt});
  if (!xml) return xml.error();
  const auto field = [&](std::string_view name) { return std::string(xml_element(*xml, name)); };
  return checked({field("AccessKeyId"), field("SecretAccessKey"), field("SessionToken"),
                  "the web identity token", parse_expiration(field("Expiration"))});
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
  const auto body = ask_for_credentials(
      options, source, {AttemptId(), url, std::move(lines), nullptr, std::nullopt});
  if (!body) return body.error();
  const auto json = parse_json(*body);
  return checked({json_string(json, "AccessKeyId"), json_string(json, "SecretAccessKey"),
                  json_string(json, "Token"), source,
                  parse_expiration(json_string(json, "Expiration"))});
}

bool has_credentials(const Profile& profile) {
  return std::ranges::any_of(profile, [](const auto& setting) {
    const auto& name = setting.first;
    return name == "aws_access_key_id" || name == "role_arn" || name == "credential_process" ||
           name.starts_with("sso_");
  });
}

Result<Credentials> use_profile(const AwsConnectionOptions& options, const Address& address,
                                const std::string& name, Profile profile) {
  if (profile.contains("web_identity_token_file")) {
    return assume_role(
        options, address,
        {profile["web_identity_token_file"], profile["role_arn"], profile["role_session_name"]});
  }
  if (profile.contains("aws_access_key_id") && !profile.contains("role_arn")) {
    return checked({profile["aws_access_key_id"], profile["aws_secret_access_key"],
                    profile["aws_session_token"], "the profile " + name});
  }
  return no_credentials(
      has_credentials(profile)
          ? fmt::format("The AWS profile {} uses SSO, a source profile or a process, which are "
                        "not supported. Use `aws configure export-credentials`.",
                        name)
          : fmt::format("The AWS profile {} is missing or has no credentials. Check its name and "
                        "the shared files.",
                        name));
}

/// Source: "Container credential provider" in the AWS SDKs and Tools Reference Guide.
bool is_container_agent(const std::string& host) {
  const std::vector<std::string> ranges{"127.0.0.0/8", "::1", "169.254.170.2", "169.254.170.23",
                                        "fd00:ec2::23"};
  const auto literal = http::address_of(host);
  return host == "localhost" || std::ranges::any_of(ranges, [&](const std::string& range) {
           return literal && http::AddressRange::parse(range).value().holds(*literal);
         });
}

}  // namespace

Result<std::string> container_endpoint(const AwsConnectionOptions& options) {
  const auto path = variable(options, "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI");
  auto url = path.empty() ? variable(options, "AWS_CONTAINER_CREDENTIALS_FULL_URI")
                          : "http://169.254.170.2" + path;
  if (url.empty()) return url;
  const auto parsed = parse_http_url(url);
  if (parsed && (parsed->tls || is_container_agent(parsed->host))) return url;
  return Error{ErrorCode::config_invalid, Disposition::stop,
               "The container's credential endpoint must use HTTPS, loopback, or the ECS or EKS "
               "agent. Check AWS_CONTAINER_CREDENTIALS_FULL_URI.",
               "aws", ""};
}

Result<Credentials> fetch_credentials(const AwsConnectionOptions& options, const Address& address) {
  const auto get = [&](std::string_view name) { return variable(options, name); };
  if (!options.profile.empty()) {
    return use_profile(options, address, options.profile, read_profile(options, options.profile));
  }
  if (!get("AWS_ACCESS_KEY_ID").empty()) {
    return checked({get("AWS_ACCESS_KEY_ID"), get("AWS_SECRET_ACCESS_KEY"),
                    get("AWS_SESSION_TOKEN"), "the environment"});
  }
  if (const auto file = get("AWS_WEB_IDENTITY_TOKEN_FILE"); !file.empty()) {
    return assume_role(options, address, {file, get("AWS_ROLE_ARN"), get("AWS_ROLE_SESSION_NAME")});
  }
  const auto chosen = get("AWS_PROFILE");
  const auto name = chosen.empty() ? std::string("default") : chosen;
  auto profile = read_profile(options, name);
  if (has_credentials(profile) || (!chosen.empty() && profile.empty())) {
    return use_profile(options, address, name, std::move(profile));
  }
  const auto url = container_endpoint(options);
  if (!url) return url.error();
  if (!url->empty()) return ask_container(options, *url);
  return no_credentials(
      "No AWS credentials were found. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, a profile, "
      "a web identity token or a container role. EC2 instance roles are not supported.");
}

}  // namespace postrider::aws
