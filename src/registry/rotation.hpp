#pragma once
/// \file
/// Publishers, consumers and task sources that are made anew when their secret files change.
///
/// A backend gets its password once, when it is made, so none of them has to know about rotation.
/// `remake` reads the files and returns the replacement. While it fails, as on a file that is half
/// written, the earlier object stays in use.

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <postrider/consumer.hpp>
#include <postrider/publisher.hpp>
#include <postrider/task_source.hpp>

namespace postrider::registry {

template <class Made>
using Remake = std::function<Result<std::unique_ptr<Made>>()>;

/// Looks at `files` up to once a second. After a change, new messages wait until those in flight
/// are answered, but no longer than 5 s. `clock` must outlive the result.
[[nodiscard]] std::unique_ptr<Publisher> with_rotation(std::unique_ptr<Publisher> first,
                                                       std::vector<std::string> files,
                                                       Remake<Publisher> remake,
                                                       const Clock& clock = system_clock());

/// These two look at `files` before each connection. All three return `first` if there is no file.
[[nodiscard]] std::unique_ptr<Consumer> with_rotation(std::unique_ptr<Consumer> first,
                                                      std::vector<std::string> files,
                                                      Remake<Consumer> remake);
[[nodiscard]] std::unique_ptr<TaskSource> with_rotation(std::unique_ptr<TaskSource> first,
                                                        std::vector<std::string> files,
                                                        Remake<TaskSource> remake);

}  // namespace postrider::registry
