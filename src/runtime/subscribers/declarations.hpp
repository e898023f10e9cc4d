#pragma once
/// \file
/// What an application says about its handlers, in an `App` or in the frame `hello`.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/job_operations.hpp>
#include <postrider/relay_values.hpp>
#include <postrider/route.hpp>

#include "runtime/subscribers/defined_options.hpp"

namespace postrider::runtime {

/// What makes a job a subscriber.
struct Subscription {
  std::vector<std::string> events;
  bool is_ordered = true;
  std::string renamed_from;
  std::optional<OnFailed> on_failed = {};
  bool from_beginning = false;
};

struct Declarations {
  std::vector<Route> subscribers;
  std::vector<std::string> retired;              ///< the routes of retired subscribers
  std::optional<std::vector<std::string>> jobs;  ///< all that have a handler, if that is known
  std::vector<std::string> messages;             ///< the types that only a receiver can feed
  std::optional<Unrouted> unrouted = {};         ///< It replaces the setting `relay.unrouted`.
  std::vector<Route> finishing = {};  ///< retired subscribers that the code still declares
  JobDefinitions definitions = {};
  std::vector<std::string> from_beginning = {};  ///< the routes that start with the retained events

  /// `job` has the name, the queue and the options. Errors of both: `config_invalid`.
  [[nodiscard]] Result<void> subscribe(const EnqueueRequest& job, Subscription subscription);
  [[nodiscard]] Result<void> retire(const std::string& job);
};

/// Reads a JSON object with the fields of `hello`. An empty text declares nothing.
/// Errors: `config_invalid`.
[[nodiscard]] Result<Declarations> parse_declarations(std::string_view json);

}  // namespace postrider::runtime
