#pragma once
/// \file
/// Owners of librdkafka's objects. Each must be destroyed before the client that it came from.

#include <memory>

#include <librdkafka/rdkafka.h>

namespace postrider::kafka {

struct Destroy {
  void operator()(rd_kafka_conf_t* conf) const noexcept { rd_kafka_conf_destroy(conf); }
  void operator()(rd_kafka_error_t* error) const noexcept { rd_kafka_error_destroy(error); }
  void operator()(rd_kafka_event_t* event) const noexcept { rd_kafka_event_destroy(event); }
  void operator()(rd_kafka_headers_t* headers) const noexcept { rd_kafka_headers_destroy(headers); }
  void operator()(rd_kafka_queue_t* queue) const noexcept {
    rd_kafka_queue_cb_event_enable(queue, nullptr, nullptr);  // The client may outlive its watcher.
    rd_kafka_queue_destroy(queue);
  }
  void operator()(rd_kafka_topic_t* topic) const noexcept { rd_kafka_topic_destroy(topic); }
  void operator()(rd_kafka_topic_partition_list_t* list) const noexcept {
    rd_kafka_topic_partition_list_destroy(list);
  }
};

template <class T>
using Owned = std::unique_ptr<T, Destroy>;

struct DestroyClient {
  /// Blocking: two seconds at most, unless many earlier clients are still ending. After that, the
  ///   client ends in the background.
  void operator()(rd_kafka_t* client) const noexcept;

  /// Memory that the client's threads may read until they have ended.
  std::shared_ptr<const void> borrowed;
};

using OwnedClient = std::unique_ptr<rd_kafka_t, DestroyClient>;

}  // namespace postrider::kafka
