#pragma once
/// \file
/// Kafka for tests: what a real broker and librdkafka's mock cluster have in common, and the mock.
/// Topics are read back by code that shares nothing with the product. Failures are exceptions.

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <librdkafka/rdkafka.h>
// Must follow rdkafka.h.
#include <librdkafka/rdkafka_mock.h>

#include <postrider/event.hpp>
#include <postrider/testing/publisher_conformance.hpp>

namespace postrider::testing {

/// For what has to happen on a busy machine; only a defect waits so long.
inline constexpr int kafka_patience_ms = 90'000;

using KafkaSettings = std::map<std::string, std::string>;
using KafkaHandle = std::unique_ptr<rd_kafka_t, void (*)(rd_kafka_t*)>;

[[nodiscard]] KafkaHandle open_kafka_client(rd_kafka_type_t type, const KafkaSettings& settings);
void throw_on_error(rd_kafka_resp_err_t error, const std::string& action);
[[nodiscard]] std::string fresh_topic_name();

struct KafkaRecord {
  std::optional<std::string> key;
  std::optional<std::string> value;
  Headers headers;
};

class TestCluster {
 public:
  virtual ~TestCluster() = default;

  /// For the client under test; the faults below strike it.
  [[nodiscard]] virtual std::string url() const = 0;
  /// Returns when the topic can be written to.
  virtual void create_topic(const std::string& topic, int partitions) = 0;
  /// Down: connections break, and new ones fail.
  virtual void set_down(bool down) = 0;
  /// Frozen: requests are carried out, and their answers held back.
  virtual void set_frozen(bool frozen) = 0;
  /// host:port, for clients of the test itself.
  [[nodiscard]] virtual std::string servers() const = 0;

  /// The offset of the next record. Waits for the partition to exist and have a leader.
  std::int64_t end_offset(const std::string& topic, int partition = 0) const;
  [[nodiscard]] std::vector<KafkaRecord> records(const std::string& topic, int partition = 0) const;
  /// The first partition, read as the plain format.
  [[nodiscard]] std::vector<Received> received(const std::string& topic) const;
};

/// Three brokers inside this process, on real sockets.
class MockCluster final : public TestCluster {
 public:
  MockCluster();

  [[nodiscard]] std::string url() const override { return "kafka://" + servers(); }
  void create_topic(const std::string& topic, int partitions) override;
  void set_down(bool down) override;
  void set_frozen(bool frozen) override;
  [[nodiscard]] std::string servers() const override;

  /// The next produce requests are answered with these, one each.
  void fail_produce(const std::vector<rd_kafka_resp_err_t>& errors);
  [[nodiscard]] rd_kafka_mock_cluster_t* native() const { return cluster_.get(); }

 private:
  static constexpr int brokers = 3;

  KafkaHandle owner_;
  std::unique_ptr<rd_kafka_mock_cluster_t, void (*)(rd_kafka_mock_cluster_t*)> cluster_;
};

}  // namespace postrider::testing
