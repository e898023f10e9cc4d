#include "connectors/kafka/cluster.hpp"

#include <array>
#include <stdexcept>
#include <thread>

namespace postrider::testing {
namespace {

KafkaHandle open_reader(const std::string& servers) {
  return open_kafka_client(RD_KAFKA_CONSUMER, {{"bootstrap.servers", servers},
                                               {"enable.sparse.connections", "false"},
                                               {"socket.nagle.disable", "true"},
                                               {"fetch.wait.max.ms", "10"}});
}

std::optional<std::string> bytes_of(const void* bytes, std::size_t size) {
  if (bytes == nullptr) return std::nullopt;
  return std::string(static_cast<const char*>(bytes), size);
}

KafkaRecord record_of(const rd_kafka_message_t& message) {
  KafkaRecord record{
      bytes_of(message.key, message.key_len), bytes_of(message.payload, message.len), {}};
  rd_kafka_headers_t* headers = nullptr;
  if (rd_kafka_message_headers(&message, &headers) != RD_KAFKA_RESP_ERR_NO_ERROR) return record;
  for (std::size_t i = 0; i < rd_kafka_header_cnt(headers); ++i) {
    const char* name = nullptr;
    const void* value = nullptr;
    std::size_t size = 0;
    rd_kafka_header_get_all(headers, i, &name, &value, &size);
    record.headers[name] = bytes_of(value, size).value_or("(null)");
  }
  return record;
}

}  // namespace

KafkaHandle open_kafka_client(rd_kafka_type_t type, const KafkaSettings& settings) {
  std::array<char, 256> reason{};
  auto* const conf = rd_kafka_conf_new();
  rd_kafka_conf_set_log_cb(conf, nullptr);
  for (const auto& [name, value] : settings) {
    if (rd_kafka_conf_set(conf, name.c_str(), value.c_str(), reason.data(), reason.size()) !=
        RD_KAFKA_CONF_OK) {
      throw std::runtime_error(reason.data());
    }
  }
  KafkaHandle handle(rd_kafka_new(type, conf, reason.data(), reason.size()), rd_kafka_destroy);
  if (!handle) throw std::runtime_error(reason.data());
  return handle;
}

void throw_on_error(rd_kafka_resp_err_t error, const std::string& action) {
  if (error == RD_KAFKA_RESP_ERR_NO_ERROR) return;
  throw std::runtime_error(action + ": " + rd_kafka_err2str(error));
}

std::string fresh_topic_name() {
  static int last = 0;
  return "topic-" + std::to_string(++last);
}

std::int64_t TestCluster::end_offset(const std::string& topic, int partition) const {
  const auto deadline = Deadline::after(milliseconds(kafka_patience_ms));
  // A new client for each try: one that was told "no such topic" remembers it.
  for (int patience_ms = 500;; patience_ms += 500) {
    std::int64_t low = 0;
    std::int64_t high = 0;
    const auto error = rd_kafka_query_watermark_offsets(open_reader(servers()).get(), topic.c_str(),
                                                        partition, &low, &high, patience_ms);
    if (error == RD_KAFKA_RESP_ERR_NO_ERROR) return high;
    if (deadline.passed()) throw_on_error(error, "the end of " + topic);
    std::this_thread::sleep_for(milliseconds(20));  // Polls an external process.
  }
}

std::vector<KafkaRecord> TestCluster::records(const std::string& topic, int partition) const {
  const auto end = end_offset(topic, partition);
  if (end == 0) return {};
  const auto reader = open_reader(servers());
  auto* const handle = rd_kafka_topic_new(reader.get(), topic.c_str(), nullptr);
  rd_kafka_consume_start(handle, partition, 0);
  std::vector<KafkaRecord> read;
  while (std::ssize(read) < end) {
    auto* const message = rd_kafka_consume(handle, partition, kafka_patience_ms);
    if (message == nullptr) break;
    if (message->err == RD_KAFKA_RESP_ERR_NO_ERROR) read.push_back(record_of(*message));
    rd_kafka_message_destroy(message);
  }
  rd_kafka_consume_stop(handle, partition);
  rd_kafka_topic_destroy(handle);
  if (std::ssize(read) < end) throw std::runtime_error("cannot read all of " + topic);
  return read;
}

std::vector<Received> TestCluster::received(const std::string& topic) const {
  std::vector<Received> messages;
  for (const auto& [key, value, headers] : records(topic)) {
    messages.push_back({headers.at("postrider-id"), headers.at("postrider-type"),
                        value.value_or("(tombstone)"), headers.at("content-type"), headers});
  }
  return messages;
}

MockCluster::MockCluster()
    : owner_(open_kafka_client(RD_KAFKA_PRODUCER, {})),
      cluster_(rd_kafka_mock_cluster_new(owner_.get(), brokers), rd_kafka_mock_cluster_destroy) {
  if (!cluster_) throw std::runtime_error("cannot start the mock cluster");
}

std::string MockCluster::servers() const {
  return rd_kafka_mock_cluster_bootstraps(native());
}

void MockCluster::create_topic(const std::string& topic, int partitions) {
  throw_on_error(rd_kafka_mock_topic_create(native(), topic.c_str(), partitions, brokers), topic);
}

void MockCluster::set_down(bool down) {
  const auto change = down ? rd_kafka_mock_broker_set_down : rd_kafka_mock_broker_set_up;
  for (int broker = 1; broker <= brokers; ++broker)
    throw_on_error(change(native(), broker), "set_down");
}

void MockCluster::set_frozen(bool frozen) {
  const int delay_ms = frozen ? 10 * kafka_patience_ms : 0;
  for (int broker = 1; broker <= brokers; ++broker)
    throw_on_error(rd_kafka_mock_broker_set_rtt(native(), broker, delay_ms), "set_frozen");
}

void MockCluster::fail_produce(const std::vector<rd_kafka_resp_err_t>& errors) {
  constexpr std::int16_t produce_api = 0;
  rd_kafka_mock_push_request_errors_array(native(), produce_api, errors.size(), errors.data());
}

}  // namespace postrider::testing
