#pragma once
/// \file
/// The brokers from which workers and receivers read, as [worker] and [receive] describe them.
/// Each reads its secret files again before it connects.

#include <memory>
#include <postrider/consumer.hpp>
#include <string>
#include "runtime/session/session.hpp"

namespace postrider::runtime {

/// Returns an empty source if the worker has none.
[[nodiscard]] Result<registry::Source> open_task_source(const config::Settings& settings);

struct MessageSource {
  std::string shown;  ///< It has no secrets.
  std::unique_ptr<Consumer> consumer;
};

[[nodiscard]] Result<MessageSource> open_rotating_source(const config::Settings& settings);
[[nodiscard]] Result<ReceiverOptions> receiver_options(const config::Settings& settings);

}  // namespace postrider::runtime
