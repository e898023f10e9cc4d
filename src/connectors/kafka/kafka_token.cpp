#include "connectors/kafka/kafka_token.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <sstream>

#include "connectors/kafka/kafka_errors.hpp"
#include "connectors/kafka/kafka_settings.hpp"

#ifdef POSTRIDER_KAFKA_TOKENS
#include "connectors/aws/aws_presign.hpp"
#include "connectors/http/http_oauth.hpp"
#endif

namespace postrider::kafka {
namespace {

constexpr std::string_view oidc_mechanism = "OAUTHBEARER";
constexpr std::string_view msk_mechanism = "AWS_MSK_IAM";

struct LoginToken {
  std::string value;
  Timestamp expires_at;
};

/// Splits "a=1,b=2" into a, 1, b and 2.
std::vector<std::string> extension_words(const std::string& list) {
  std::vector<std::string> words;
  std::istringstream entries(list);
  for (std::string entry; std::getline(entries, entry, ',');) {
    entry.erase(0, entry.find_first_not_of(' '));
    const auto equals = std::min(entry.find('='), entry.size());
    words.push_back(entry.substr(0, equals));
    words.push_back(entry.erase(0, equals + 1));
  }
  return words;
}

#ifdef POSTRIDER_KAFKA_TOKENS

/// Returns an empty string if nothing names the region.
std::string msk_region(const KafkaCluster& cluster) {
  if (!cluster.aws_region.empty()) return cluster.aws_region;
  // A broker's name ends like .kafka.eu-west-1.amazonaws.com.
  const auto domain = cluster.url.find(".amazonaws.");
  if (domain != std::string::npos) {
    const auto start = cluster.url.find_last_of("./", domain - 1) + 1;
    return cluster.url.substr(start, domain - start);
  }
  const auto region = aws::variable({}, "AWS_REGION");
  return region.empty() ? aws::variable({}, "AWS_DEFAULT_REGION") : region;
}

Result<LoginToken> fetch_msk_token(const KafkaCluster& cluster) {
  AwsConnectionOptions options;
  options.profile = cluster.aws_profile;
  options.instance_role = cluster.aws_instance_role;
  aws::Address address;
  address.region = msk_region(cluster);
  const auto credentials = aws::fetch_credentials(options, address);
  if (!credentials) return credentials.error();
  const auto token = aws::msk_token(address.region, *credentials, system_clock().wall());
  return LoginToken{token.value, token.expires_at};
}

Result<LoginToken> fetch_token(const KafkaCluster& cluster) {
  if (cluster.sasl_mechanism == msk_mechanism) return fetch_msk_token(cluster);
  http::TokenRequest request;
  request.url = cluster.oauth_token_url;
  request.client_id = cluster.username;
  request.client_secret = cluster.password;
  request.scope = property_of(cluster, "sasl.oauthbearer.scope").value_or(cluster.oauth_scope);
  request.basic_auth = true;
  request.ca_file = property_of(cluster, "https.ca.location").value_or("");
  if (request.ca_file == "probe") request.ca_file.clear();  // librdkafka's word for the system's
  request.uses_proxy_variables = true;
  request.timeout = cluster.connect_timeout;
  const auto token = http::fetch_access_token(request);
  if (!token) return token.error();
  return LoginToken{token->value, token->expires_at.value_or(Timestamp())};
}

void check_token_source(const KafkaCluster& cluster, std::vector<std::string>& faults) {
  if (cluster.sasl_mechanism != msk_mechanism) return;
  const auto region = msk_region(cluster);
  if (region.empty() ||
      region.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") != std::string::npos) {
    faults.emplace_back("AWS_MSK_IAM needs the cluster's region; set aws_region or AWS_REGION.");
  }
}

#else

Result<LoginToken> fetch_token(const KafkaCluster& cluster) {
  return invalid_settings(cluster.sasl_mechanism +
                          " needs a Postrider that was built with libcurl.");
}

void check_token_source(const KafkaCluster& cluster, std::vector<std::string>& faults) {
  faults.push_back(fetch_token(cluster).error().message);
}

#endif

}  // namespace

bool uses_token(const KafkaCluster& cluster) noexcept {
  return cluster.sasl_mechanism == oidc_mechanism || cluster.sasl_mechanism == msk_mechanism;
}

bool is_token_property(std::string_view name) noexcept {
  return name == "sasl.oauthbearer.extensions" || name == "sasl.oauthbearer.scope" ||
         name == "sasl.oauthbearer.method" || name == "https.ca.location";
}

void check_token_login(const KafkaCluster& cluster, std::vector<std::string>& faults) {
  const auto& url = cluster.oauth_token_url;
  if (cluster.sasl_mechanism != oidc_mechanism) {
    if (!url.empty() || !cluster.oauth_scope.empty()) {
      faults.emplace_back("oauth_token_url and oauth_scope need sasl_mechanism = \"OAUTHBEARER\".");
    }
  } else if (cluster.username.empty() ||
             !(url.starts_with("https://") || url.starts_with("http://"))) {
    faults.emplace_back(
        "OAUTHBEARER needs oauth_token_url = \"https://…\", the client id as username and the "
        "client secret as password.");
  }
  if (cluster.sasl_mechanism != msk_mechanism) {
    if (!cluster.aws_region.empty() || !cluster.aws_profile.empty() || cluster.aws_instance_role) {
      faults.emplace_back("The aws_ keys need sasl_mechanism = \"AWS_MSK_IAM\".");
    }
  } else if (!cluster.username.empty() || !cluster.url.starts_with("kafkas://")) {
    faults.emplace_back("AWS_MSK_IAM needs kafkas://, and takes no username or password.");
  }
  if (uses_token(cluster)) check_token_source(cluster, faults);
}

void TokenLogin::install(rd_kafka_conf_t* conf) noexcept {
  rd_kafka_conf_set_opaque(conf, this);
  rd_kafka_conf_set_oauthbearer_token_refresh_cb(conf, &TokenLogin::on_refresh);
  rd_kafka_conf_enable_sasl_queue(conf, 1);
}

std::optional<Error> TokenLogin::failure() {
  const MutexLock lock(mutex_);
  return failure_;
}

void TokenLogin::on_refresh(rd_kafka_t* client, const char* /*config*/, void* self) noexcept {
  auto& login = *static_cast<TokenLogin*>(self);
  const auto refreshed = login.refresh(client);
  {
    const MutexLock lock(login.mutex_);
    login.failure_ = refreshed ? std::nullopt : std::optional(refreshed.error());
  }
  if (!refreshed) rd_kafka_oauthbearer_set_token_failure(client, "No token was obtained.");
}

Result<void> TokenLogin::refresh(rd_kafka_t* client) const {
  const auto token = fetch_token(cluster_);
  if (!token) return token.error();
  const auto words =
      extension_words(property_of(cluster_, "sasl.oauthbearer.extensions").value_or(""));
  std::vector<const char*> extensions(words.size());
  std::ranges::transform(words, extensions.begin(),
                         [](const std::string& word) { return word.c_str(); });
  const auto expiry = std::chrono::floor<milliseconds>(token->expires_at.time_since_epoch());
  std::array<char, 256> reason{};  // not passed on: it can quote the token
  if (rd_kafka_oauthbearer_set_token(client, token->value.c_str(), expiry.count(), "postrider",
                                     extensions.data(), extensions.size(), reason.data(),
                                     reason.size()) == RD_KAFKA_RESP_ERR_NO_ERROR) {
    return {};
  }
  return invalid_settings(
      "The login token has expired or is malformed. Check this host's clock, the token's issuer "
      "and sasl.oauthbearer.extensions.");
}

}  // namespace postrider::kafka
