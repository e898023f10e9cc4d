#pragma once
/// \file
/// A real Apache Kafka: one KRaft node, from the jars that scripts/fetch-kafka has fetched.

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <postrider/broker/kafka.hpp>

#include "connectors/kafka/cluster.hpp"
#include "support/servers/chaos_proxy.hpp"
#include "support/servers/child_process.hpp"
#include "support/servers/test_authority.hpp"

namespace postrider::testing {

/// Empty when Java and the jars are there.
[[nodiscard]] std::string why_no_kafka();

class KafkaBroker final : public TestCluster {
 public:
  KafkaBroker();

  /// Through the proxy, which is also what the broker advertises to these clients.
  [[nodiscard]] std::string url() const override;
  void create_topic(const std::string& topic, int partitions) override;
  void set_down(bool down) override;
  void set_frozen(bool frozen) override;
  [[nodiscard]] std::string servers() const override;

  void create_topic(const std::string& topic, int partitions, const KafkaSettings& settings);
  void grow_topic(const std::string& topic, int partitions);

  /// The listener that requires TLS, a client certificate and a login, with all that it needs.
  [[nodiscard]] KafkaCluster secured() const;
  [[nodiscard]] ChaosProxy& proxy() { return proxy_; }
  /// Before a listener that is advertised as "broker.test" and requires a login, without TLS: the
  /// user "named", at first with the password "s3cret".
  [[nodiscard]] ChaosProxy& named_proxy() { return named_proxy_; }
  void set_password(const std::string& user, const std::string& password) const;
  /// SIGKILL; the log stays.
  void kill() { process_.reset(); }
  /// Does nothing when it is running.
  void start();

 private:
  [[nodiscard]] std::string settings();
  void format_storage() const;
  [[nodiscard]] std::string log() const;

  TemporaryFolder folder_{"kafka"};
  TestAuthority authority_{folder_.path(), "kafka"};
  CertificateFiles client_files_ = authority_.issue("client", {{"client"}, {}});
  int direct_port_ = free_port();
  int proxied_port_ = free_port();
  int secured_port_ = free_port();
  int controller_port_ = free_port();
  ChaosProxy proxy_{proxied_port_};
  std::optional<ChildProcess> process_;
  int named_port_ = free_port();
  ChaosProxy named_proxy_{named_port_};
};

/// The broker of this process, running and with every fault lifted. Where there can be none it is
/// null and the test is skipped, or has failed if CI is set.
[[nodiscard]] std::shared_ptr<KafkaBroker> need_kafka();

}  // namespace postrider::testing
