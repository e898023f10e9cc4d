#pragma once
/// \file
/// How to reach a Kafka cluster: the options that its publisher and its consumer share.

#include <string>
#include <vector>

#include <postrider/clock.hpp>

namespace postrider {

struct KafkaCluster {
  /// The bootstrap servers: kafka://host:port,host:port, or kafkas://… for TLS. With TLS the
  /// certificate chain and the host name of every broker are verified.
  std::string url;
  std::string username;  ///< not empty: log in with SASL
  std::string password;
  std::string sasl_mechanism = "SCRAM-SHA-512";  ///< or SCRAM-SHA-256, PLAIN, and two below
  std::string ca_file;                           ///< trusted authorities; empty: the system's
  std::string certificate_file;                  ///< our own certificate, with `key_file`
  std::string key_file;
  /// Further librdkafka properties, each "name: value". Those that a guarantee rests on, such as
  /// `acks`, are refused.
  std::vector<std::string> properties;
  /// For connection, TLS, login and the first metadata together. 100 ms to 10 min.
  milliseconds connect_timeout{10'000};
  /// With OAUTHBEARER: the OIDC token endpoint, to which `username` and `password` are sent as
  /// client id and client secret.
  std::string oauth_token_url = {};
  std::string oauth_scope = {};
  /// With AWS_MSK_IAM, which logs in with AWS credentials instead of `username`: the cluster's
  /// region. If it is empty, that in the brokers' names or in AWS_REGION applies.
  std::string aws_region = {};
  std::string aws_profile = {};    ///< as `AwsConnectionOptions::profile`
  bool aws_instance_role = false;  ///< as `AwsConnectionOptions::instance_role`
};

}  // namespace postrider
