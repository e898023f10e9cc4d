#include "connectors/aws/aws_credentials.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/http_fields.hpp"
#include "base/http_url.hpp"
#include "connectors/aws/aws_credential_sources.hpp"
#include "connectors/aws/aws_profile.hpp"

namespace postrider::aws {
namespace {

/// Holds nothing if a source is not configured, so that the next one is tried.
using Found = std::optional<Result<Credentials>>;

bool assumes_role(const Profile& profile) {
  return profile.contains("role_arn") && !profile.contains("web_identity_token_file");
}

bool has_keys(const Profile& profile) {
  return profile.contains("aws_access_key_id") || profile.contains("aws_secret_access_key");
}

Found keys_in(Profile section, const std::string& name) {
  if (!section.contains("aws_access_key_id")) return std::nullopt;
  const auto* const token =
      section.contains("aws_security_token") ? "aws_security_token" : "aws_session_token";
  return checked({section["aws_access_key_id"], section["aws_secret_access_key"], section[token],
                  "the profile " + name});
}

Error profile_error(const std::string& name, std::string_view rest) {
  return no_credentials(fmt::format("The AWS profile {} {}", name, rest));
}

Error unsupported_profile(const std::string& name, std::string_view what) {
  return profile_error(
      name, fmt::format("uses {}, which is not supported. Use `aws configure export-credentials`.",
                        what));
}

/// One search for credentials. Where botocore would use a source that Postrider lacks, the search
/// fails, because the next source would be another identity.
class CredentialChain {
 public:
  CredentialChain(const AwsConnectionOptions& options, const Address& address)
      : options_(options), address_(address), files_(options) {}

  Result<Credentials> resolve();

 private:
  [[nodiscard]] Found from_environment() const;
  [[nodiscard]] Found from_profile(const std::string& name, bool with_variables) const;
  [[nodiscard]] Found from_container() const;
  Result<Credentials> from_role(const std::string& name);
  Result<Credentials> source_of_role(const std::string& name, Profile role);
  [[nodiscard]] Found from_named_source(const std::string& source) const;

  const AwsConnectionOptions& options_;
  const Address& address_;
  const SharedFiles files_;
  std::set<std::string> visited_;
};

Result<Credentials> CredentialChain::resolve() {
  const bool with_variables = options_.profile.empty();
  if (const auto found = with_variables ? from_environment() : Found()) return *found;
  if (!files_.fault().empty()) return no_credentials(files_.fault());
  const auto& name = files_.chosen();
  if (!files_.has_profile(name) && (name != "default" || !with_variables)) {
    return profile_error(name, "is missing. Check its name and the shared files.");
  }
  auto profile = files_.profile(name);
  // Alone, credential_source selects nothing in botocore. Here it allows the instance's role.
  const bool wants_instance = lower_case(profile["credential_source"]) == "ec2instancemetadata";
  if (assumes_role(profile)) return from_role(name);
  if (const auto found = from_profile(name, with_variables)) return *found;
  if (has_legacy_keys(options_)) {
    return no_credentials(
        "AWS keys in ~/.boto, BOTO_CONFIG or AWS_CREDENTIAL_FILE are not supported. Move them to "
        "~/.aws/credentials.");
  }
  if (const auto found = from_container()) return *found;
  if (options_.instance_role || wants_instance) return ask_instance(options_, files_);
  return no_credentials(
      "No AWS credentials were found. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, a profile, "
      "a web identity token or a container role. On EC2, set instance_role.");
}

Found CredentialChain::from_environment() const {
  const auto get = [&](std::string_view name) { return variable(options_, name); };
  if (get("AWS_ACCESS_KEY_ID").empty()) return std::nullopt;
  const auto older_token = get("AWS_SECURITY_TOKEN");
  return checked({get("AWS_ACCESS_KEY_ID"), get("AWS_SECRET_ACCESS_KEY"),
                  older_token.empty() ? get("AWS_SESSION_TOKEN") : older_token, "the environment"});
}

Found CredentialChain::from_profile(const std::string& name, bool with_variables) const {
  auto profile = files_.profile(name);
  for (const auto& [key, variable_name] :
       {std::pair("web_identity_token_file", "AWS_WEB_IDENTITY_TOKEN_FILE"),
        std::pair("role_arn", "AWS_ROLE_ARN"),
        std::pair("role_session_name", "AWS_ROLE_SESSION_NAME")}) {
    const auto value = with_variables ? variable(options_, variable_name) : "";
    if (!value.empty()) profile[key] = value;
  }
  if (!profile["web_identity_token_file"].empty()) {
    return assume_role_with_token(options_, address_, profile);
  }
  if (profile.contains("sso_role_name") || profile.contains("sso_account_id")) {
    return unsupported_profile(name, "SSO");
  }
  if (auto found = keys_in(files_.in_credentials(name), name)) return found;
  for (const auto* const key : {"login_session", "credential_process"}) {
    if (profile.contains(key)) return unsupported_profile(name, key);
  }
  return keys_in(files_.in_config(name), name);
}

Found CredentialChain::from_container() const {
  const auto url = container_endpoint(options_);
  if (!url) return url.error();
  if (url->empty()) return std::nullopt;
  return ask_container(options_, *url);
}

// NOLINTNEXTLINE(misc-no-recursion): each profile is visited once
Result<Credentials> CredentialChain::from_role(const std::string& name) {
  const auto role = files_.profile(name);
  if (role.contains("mfa_serial")) return unsupported_profile(name, "mfa_serial");
  if (role.contains("source_profile") == role.contains("credential_source")) {
    return profile_error(name, "has role_arn. Give it either source_profile or credential_source.");
  }
  visited_.insert(name);
  const auto source = source_of_role(name, role);
  if (!source) return source.error();
  return assume_role(options_, address_, role, *source);
}

// NOLINTNEXTLINE(misc-no-recursion): each profile is visited once
Result<Credentials> CredentialChain::source_of_role(const std::string& name, Profile role) {
  if (role.contains("credential_source")) {
    return from_named_source(lower_case(role["credential_source"]))
        .value_or(
            profile_error(name, "has a credential_source that gives no credentials. Check it."));
  }
  const auto& source = role["source_profile"];
  const auto settings = files_.profile(source);
  // A profile with keys may be its own source.
  if (visited_.contains(source) && (source != name || !has_keys(settings))) {
    return profile_error(name, "is in a loop of source_profile settings. Correct them.");
  }
  if (assumes_role(settings) && !has_keys(settings)) return from_role(source);
  return from_profile(source, false)
      .value_or(profile_error(source, "is missing or has no credentials. Check source_profile."));
}

Found CredentialChain::from_named_source(const std::string& source) const {
  if (source == "environment") return from_environment();
  if (source == "ecscontainer") return from_container();
  if (source == "ec2instancemetadata") return ask_instance(options_, files_);
  return std::nullopt;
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
  return CredentialChain(options, address).resolve();
}

}  // namespace postrider::aws
