#pragma once
/// \file
/// Spreads messages over the primaries of a Redis Cluster, with one connection to each.
///
/// A slot's first message goes to any node, whose redirection names the owner. When a node fails,
/// its slots are forgotten, so the next message asks again. See docs/internals/failures.md.

#include <poll.h>

#include <functional>
#include <memory>
#include <vector>

#include "connectors/common/pipeline.hpp"
#include "connectors/common/server_url.hpp"
#include "values/event_template.hpp"

namespace postrider::redis {

/// The connection to one node. The outcome of a redirected message has the reply as its `excerpt`.
class NodePipeline : public publisher::Pipeline {
 public:
  /// Like `send`, for a message that another node has answered with ASK.
  virtual Result<void> send_asking(const Message& message) = 0;
  /// Writes what is buffered, and returns what to wait for before the next `exchange`.
  [[nodiscard]] virtual pollfd flush() = 0;
};

struct ClusterAccess {
  /// Returns the servers of the URL and all known nodes.
  std::function<std::vector<broker::ServerAddress>()> servers;
  /// It runs on a thread that may outlive the pipeline, so it must own everything that it uses.
  std::function<Result<std::unique_ptr<NodePipeline>>(const broker::ServerAddress&)> connect;
};

/// `first` is connected to `address`. The result replaces lost connections itself.
[[nodiscard]] std::unique_ptr<publisher::Pipeline> make_cluster_pipeline(
    EventTemplate stream, ClusterAccess access, const broker::ServerAddress& address,
    std::unique_ptr<NodePipeline> first);

}  // namespace postrider::redis
