#pragma once
/// \file
/// Any broker's consumer as a worker's source of tasks. See docs/operate/workers.md.

#include <memory>

#include <postrider/consumer.hpp>
#include <postrider/task_source.hpp>

namespace postrider {

/// A message that is no task is acknowledged and reported as refused, so tasks need a topic or
/// stream of their own. The job route has to send in the plain format.
[[nodiscard]] std::unique_ptr<TaskSource> make_task_source(std::unique_ptr<Consumer> consumer);

}  // namespace postrider
