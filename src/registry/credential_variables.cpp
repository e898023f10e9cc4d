#include "registry/credential_variables.hpp"

#include <algorithm>

#include "registry/declaration.hpp"

namespace postrider::registry {

std::set<std::string> database_password_variables() {
  return {"PGPASSWORD", "MYSQL_PWD"};
}

std::set<std::string> credential_variables(std::string_view value) {
  const auto is_its_scheme = [&](const UrlScheme& scheme) {
    return value.starts_with(std::string(scheme.name) + ':');
  };
  const bool is_aws_url = std::ranges::any_of(declarations(), [&](const Declaration& each) {
    return each.uses_aws_credentials &&
           std::ranges::any_of(each.destination.schemes, is_its_scheme);
  });
  const bool logs_in_with_iam =
      value == "AWS_MSK_IAM" || value.find("aws_iam=true") != std::string_view::npos;
  if (!is_aws_url && !logs_in_with_iam) return {};
  // An SDK that finds a key's id without its secret fails, instead of trying its other sources.
  return {"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN", "AWS_SECURITY_TOKEN",
          "AWS_CONTAINER_AUTHORIZATION_TOKEN"};
}

}  // namespace postrider::registry
