#include "connectors/aws/aws_address.hpp"

#include <algorithm>
#include <cctype>
#include <cstdlib>

#include <fmt/format.h>

#include "base/http_fields.hpp"
#include "base/http_url.hpp"
#include "base/text.hpp"
#include "connectors/aws/aws_partition.hpp"
#include "connectors/aws/aws_profile.hpp"
#include "connectors/common/option_checks.hpp"
#include "connectors/http/http_options.hpp"

namespace postrider::aws {
namespace {

constexpr std::size_t account_digits = 12;
constexpr std::size_t max_region_bytes = 32;
constexpr std::size_t max_queue_name_bytes = 80;
constexpr std::size_t max_topic_name_bytes = 256;

/// Whether `text` consists of letters, digits and the characters of `others`.
bool is_word(std::string_view text, std::string_view others) {
  return !text.empty() && std::ranges::all_of(text, [&](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || others.find(c) != others.npos;
  });
}

bool is_well_formed(const Address& address) {
  std::string_view name = address.name;
  const auto max_bytes =
      address.service == Service::sqs ? max_queue_name_bytes : max_topic_name_bytes;
  if (name.size() > max_bytes) return false;
  if (address.is_fifo()) name = name.substr(0, name.rfind('.'));
  return is_word(name, "-_") && is_word(address.region, "-") &&
         address.region.size() <= max_region_bytes && address.account.size() == account_digits &&
         address.account.find_first_not_of("0123456789") == std::string::npos;
}

/// The fields of the ARN that `url` is or stands for.
std::vector<std::string> arn_fields(std::string_view url) {
  const auto scheme_end = url.find("://");
  if (scheme_end == std::string_view::npos) return split(url, ':');
  auto fields = split(url.substr(scheme_end + 3), '/');
  fields.insert(fields.begin(), {"arn", std::string(partition_of(fields.front())),
                                 std::string(url.substr(0, scheme_end))});
  return fields;
}

}  // namespace

std::string_view name_of(Service service) noexcept {
  return service == Service::sqs ? "sqs" : "sns";
}

std::string Address::arn() const {
  return fmt::format("arn:{}:{}:{}:{}:{}", partition, name_of(service), region, account, name);
}

Result<Address> parse_address(std::string_view url) {
  constexpr std::size_t field_count = 6;
  const auto fields = arn_fields(url);
  if (fields.size() == field_count && fields[0] == "arn" && is_word(fields[1], "-") &&
      (fields[2] == "sqs" || fields[2] == "sns")) {
    Address address{fields[2] == "sqs" ? Service::sqs : Service::sns, fields[1], fields[3],
                    fields[4], fields[5]};
    if (is_well_formed(address)) return address;
  }
  return Error{ErrorCode::config_invalid, Disposition::stop,
               "The URL names no queue or topic. Write sqs://REGION/ACCOUNT/QUEUE, "
               "sns://REGION/ACCOUNT/TOPIC or an ARN, with the 12 digits of the account.",
               "aws", ""};
}

std::string variable(const AwsConnectionOptions& options, std::string_view name) {
  if (options.environment) return options.environment(name).value_or("");
  // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing in Postrider changes the environment
  const char* const value = std::getenv(std::string(name).c_str());
  return value == nullptr ? "" : value;
}

std::string endpoint_of(const AwsConnectionOptions& options, const Address& address,
                        std::string_view service) {
  const SharedFiles files(options);
  const auto is_on = [&](const std::string& key) {
    return lower_case(setting_of(options, files, "AWS_" + upper_case(key), key)) == "true";
  };
  auto url = service == name_of(address.service) ? options.endpoint : std::string();
  if (!is_on("ignore_configured_endpoint_urls")) {
    auto profile = files.profile(files.chosen());
    if (url.empty()) url = variable(options, "AWS_ENDPOINT_URL_" + upper_case(service));
    if (url.empty()) url = variable(options, "AWS_ENDPOINT_URL");
    if (url.empty())
      url = files.services(profile["services"])[std::string(service) + ".endpoint_url"];
    if (url.empty()) url = profile["endpoint_url"];
  }
  if (url.empty()) {
    url = "https://" +
          host_of(service, address.region,
                  {options.fips || is_on("use_fips_endpoint"), is_on("use_dualstack_endpoint")});
  }
  return url.ends_with('/') ? url : url + '/';
}

Result<http::RequestSettings> http_settings(const AwsConnectionOptions& options,
                                            const std::string& url, std::size_t connections) {
  const auto parsed = parse_http_url(url);
  if (!parsed) return parsed.error();
  HttpOptions transport;
  transport.url = url;
  transport.connections = connections;
  transport.connect_timeout = options.connect_timeout;
  transport.ca_file = options.ca_file.empty()
                          ? setting_of(options, SharedFiles(options), "AWS_CA_BUNDLE", "ca_bundle")
                          : options.ca_file;
  return http::trusted_endpoint_settings(std::move(transport), parsed->authority());
}

std::vector<std::string> faults_of(const AwsConnectionOptions& options) {
  std::vector<std::string> faults;
  broker::check_timeout("connect_timeout", options.connect_timeout, faults);
  const auto address = parse_address(options.url);
  if (!address) {
    faults.push_back(address.error().message);
    return faults;
  }
  const SharedFiles files(options);
  const auto section = files.profile(files.chosen())["services"];
  if (!section.empty() && files.services(section).empty()) {
    faults.push_back(fmt::format("The AWS profile {} names the section [services {}]. Add it.",
                                 files.chosen(), section));
  }
  // Older versions of libcurl sign paths and queries incorrectly.
  const auto url = parse_http_url(endpoint_of(options, *address, name_of(address->service)));
  if (!url || url->target != "/") {
    faults.emplace_back(
        "The endpoint (or AWS_ENDPOINT_URL, or endpoint_url) must be https://HOST or "
        "http://HOST:PORT, without a "
        "path.");
  }
  return faults;
}

}  // namespace postrider::aws
