#include "connectors/kafka/kafka_durability.hpp"

#include <cstddef>
#include <map>
#include <span>

namespace postrider::kafka {
namespace {

std::map<std::string, std::string> topic_settings(const Client& client, const char* topic,
                                                  Deadline deadline) {
  const Owned<rd_kafka_queue_t> answers(rd_kafka_queue_new(client.handle()));
  auto* request = rd_kafka_ConfigResource_new(RD_KAFKA_RESOURCE_TOPIC, topic);
  rd_kafka_DescribeConfigs(client.handle(), &request, 1, nullptr, answers.get());
  rd_kafka_ConfigResource_destroy(request);
  const Owned<rd_kafka_event_t> answer(
      rd_kafka_queue_poll(answers.get(), timeout_ms(deadline.remaining())));
  std::map<std::string, std::string> settings;
  if (!answer || rd_kafka_event_error(answer.get()) != RD_KAFKA_RESP_ERR_NO_ERROR) return settings;
  std::size_t count = 0;
  const auto* const* const resources = rd_kafka_DescribeConfigs_result_resources(
      rd_kafka_event_DescribeConfigs_result(answer.get()), &count);
  if (count == 0) return settings;
  const auto* const* const entries = rd_kafka_ConfigResource_configs(resources[0], &count);
  for (const auto* const entry : std::span(entries, count)) {
    const char* const value = rd_kafka_ConfigEntry_value(entry);
    if (value != nullptr) settings[rd_kafka_ConfigEntry_name(entry)] = value;
  }
  return settings;
}

}  // namespace

std::string failover_risk(const Client& client, const rd_kafka_metadata_topic& topic,
                          Deadline deadline) {
  // A single replica never fails over.
  if (topic.partition_cnt == 0 || topic.partitions[0].replica_cnt < 2) return {};
  auto settings = topic_settings(client, topic.topic, deadline);
  std::string remedy;
  if (settings["unclean.leader.election.enable"] == "true") {
    remedy += " Set the topic's unclean.leader.election.enable to false.";
  }
  if (settings["min.insync.replicas"] == "1") {
    remedy += " Give the topic three replicas and min.insync.replicas=2.";
  }
  return remedy.empty() ? remedy : "A failover can lose confirmed events." + remedy;
}

}  // namespace postrider::kafka
