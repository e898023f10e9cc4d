#include "connectors/kafka/kafka_errors.hpp"

#include <array>
#include <string_view>

#include <fmt/format.h>

namespace postrider::kafka {
namespace {

struct Meaning {
  /// The broker and the client often have a code each for one thing. Unused places are NO_ERROR.
  std::array<rd_kafka_resp_err_t, 3> natives;
  ErrorCode code;
  Disposition disposition;
  std::string_view message;
};

using enum ErrorCode;
using enum Disposition;

// clang-format off
constexpr std::array meanings{
    Meaning{{RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN, RD_KAFKA_RESP_ERR__TRANSPORT},
            unavailable, retry,
            "No Kafka broker can be reached. Check the URL, the brokers' advertised listeners, and "
            "whether they require TLS or a login."},
    Meaning{{RD_KAFKA_RESP_ERR__RESOLVE},
            unavailable, retry,
            "A Kafka broker's name does not resolve. Check the URL and the advertised listeners."},
    Meaning{{RD_KAFKA_RESP_ERR__TIMED_OUT},
            timeout, retry,
            "Kafka did not answer in time. Check the brokers and the network."},
    Meaning{{RD_KAFKA_RESP_ERR__SSL},
            auth_failed, stop,
            "The TLS handshake with Kafka failed. Check ca_file, the client certificate, and the "
            "name and expiry date in the broker's certificate."},
    Meaning{{RD_KAFKA_RESP_ERR__AUTHENTICATION, RD_KAFKA_RESP_ERR_SASL_AUTHENTICATION_FAILED},
            auth_failed, stop,
            "Kafka refused the login. Check username, password and sasl_mechanism."},
    Meaning{{RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED},
            permission_denied, stop,
            "Kafka denies this user an idempotent producer. Grant Write on the topic, and before "
            "Kafka 2.8 IdempotentWrite on the cluster."},
    Meaning{{RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED},
            permission_denied, stop,
            "Kafka denies this user the consumer group. Grant Read on it."},
    Meaning{{RD_KAFKA_RESP_ERR_INVALID_SESSION_TIMEOUT,
             RD_KAFKA_RESP_ERR_INCONSISTENT_GROUP_PROTOCOL},
            config_invalid, stop,
            "The consumer group does not admit this consumer. Keep session_timeout within the "
            "brokers' limits, and give all consumers in the group the same assignment strategy."},
    Meaning{{RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED},
            permission_denied, retry,
            "Kafka denies this user the topic. Grant Write to publish, Read to consume."},
    Meaning{{RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART, RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC},
            not_found, retry,
            "The topic does not exist. Create it, or correct its name."},
    Meaning{{RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION},
            config_invalid, retry,
            "The topic has too few partitions. Add some, or lower pin_partitions."},
    Meaning{{RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE, RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION,
             RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS},
            unavailable, retry,
            "The partition has no leader or too few in-sync replicas. Check the brokers."},
    Meaning{{RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS_AFTER_APPEND},
            unavailable, in_doubt,
            "The record was written to too few replicas. Check the brokers."},
    Meaning{{RD_KAFKA_RESP_ERR__MSG_TIMED_OUT, RD_KAFKA_RESP_ERR_REQUEST_TIMED_OUT},
            timeout, in_doubt,
            "Kafka did not acknowledge the record in time. Check the partition's leader and its "
            "in-sync replicas."},
    Meaning{{RD_KAFKA_RESP_ERR__QUEUE_FULL},
            busy, retry,
            "The producer's queue is full. Lower the route's window."},
    Meaning{{RD_KAFKA_RESP_ERR_POLICY_VIOLATION, RD_KAFKA_RESP_ERR_THROTTLING_QUOTA_EXCEEDED},
            unavailable, retry,
            "A policy or quota of the cluster forbids the request. Check the account's limits."},
    Meaning{{RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE, RD_KAFKA_RESP_ERR_RECORD_LIST_TOO_LARGE},
            limit_exceeded, reject,
            "The record is too large. Raise the topic's max.message.bytes."},
    Meaning{{RD_KAFKA_RESP_ERR_INVALID_RECORD, RD_KAFKA_RESP_ERR_INVALID_TIMESTAMP},
            invalid_argument, reject,
            "The topic refuses the record. If it is compacted, give the event an aggregate."},
    Meaning{{RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION},
            invalid_argument, reject,
            "The topic's name is invalid. Use 1 to 249 letters, digits, '.', '_' and '-'."},
};
// clang-format on

}  // namespace

Error error_of(rd_kafka_resp_err_t native) {
  const std::string name = rd_kafka_err2name(native);
  for (const auto& [natives, code, disposition, message] : meanings) {
    for (const auto known : natives) {
      if (known != native || known == RD_KAFKA_RESP_ERR_NO_ERROR) continue;
      return {code, disposition, std::string(message), "kafka", name};
    }
  }
  return {protocol, in_doubt, fmt::format("Kafka reported {}. Check the brokers' logs.", name),
          "kafka", name};
}

rd_kafka_resp_err_t true_code(rd_kafka_resp_err_t native, std::string_view text) {
  const bool refused_certificate = native == RD_KAFKA_RESP_ERR__TRANSPORT &&
                                   text.find("certificate verify failed") != std::string_view::npos;
  return refused_certificate ? RD_KAFKA_RESP_ERR__SSL : native;
}

Error login_error(std::string_view mechanism, int library_version) {
  // Older versions repeat the client's nonce in the final message, which Kafka 4 refuses.
  constexpr int first_correct_scram = 0x02060100;
  auto error = error_of(RD_KAFKA_RESP_ERR__AUTHENTICATION);
  if (mechanism == "OAUTHBEARER") {
    error.message =
        "Kafka refused the login with the OAuth token. Check oauth_token_url, oauth_scope and the "
        "brokers' logs.";
  } else if (mechanism == "AWS_MSK_IAM") {
    error.message =
        "Kafka refused the IAM login. Check the region, the port, and that the identity has "
        "kafka-cluster:Connect.";
  } else if (mechanism.starts_with("SCRAM") && library_version < first_correct_scram) {
    error.message =
        "Kafka refused the login. Check username and password. If it is Kafka 4: SCRAM needs "
        "librdkafka 2.6.1 or later, and this one is older. Upgrade it, or use PLAIN over TLS.";
  }
  return error;
}

Error invalid_settings(std::string message) {
  return {config_invalid, stop, std::move(message), "kafka", ""};
}

}  // namespace postrider::kafka
