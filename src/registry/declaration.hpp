#pragma once
/// \file
/// What a destination tells the program about itself, and functions that its factories share.
///
/// The destination NAME defines `Declaration declare_NAME()` in
/// src/connectors/NAME/NAME_declaration.cpp. It is compiled with the registry in every build,
/// so that the keys and schemes of a missing destination are still known. Whatever calls into the
/// destination's library belongs inside `#if POSTRIDER_BUILT_NAME`.
/// See docs/internals/publisher.md.

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "connectors/common/consumer_tasks.hpp"
#include "registry/key_binder.hpp"
#include "registry/registry.hpp"

namespace postrider::registry {

struct UrlScheme {
  std::string_view name;     ///< what precedes the first colon
  std::string_view example;  ///< how error messages list it; empty if they do not
};

/// Makes something from a URL that has one of `schemes`, without connecting.
template <class Made, class Options>
struct Factory {
  std::vector<UrlScheme> schemes;
  /// Null if this build lacks the destination.
  Result<Made> (*make)(const std::string& url, const Options& options) = nullptr;
};

struct Declaration {
  std::string_view build_option;      ///< the CMake option that can leave the destination out
  std::vector<config::KeySpec> keys;  ///< from `describe_keys`
  Route route_defaults;               ///< for `timeout`, `window`, `on_failed` and `on_unknown`
  Factory<Destination, DestinationOptions> destination;  ///< for a route's `to`
  Factory<ConsumerSource, ConsumerOptions> consumer;     ///< for `postrider receive`; optional
  Factory<Source, SourceOptions> task_source;            ///< for `postrider worker`; optional
  bool uses_aws_credentials = false;
};

/// All declarations. CMake generates this function from the list in src/registry/CMakeLists.txt.
[[nodiscard]] const std::vector<Declaration>& declarations();

/// A `config_invalid` error.
[[nodiscard]] Error unusable(std::string message);
/// The error for the faults that a `validate` function has found.
[[nodiscard]] Error invalid_options(std::string_view shown_url,
                                    const std::vector<std::string>& faults);
/// Returns what follows "scheme:" in a URL without a server. The error shows `example`.
[[nodiscard]] Result<std::string> path_of(const std::string& url, std::string_view example);

/// Returns the destination whose publishers `make` creates, unless `options` are invalid.
template <class Options>
Result<Destination> validated_destination(const std::string& url, const Options& options,
                                          std::unique_ptr<Publisher> (*make)(Options)) {
  if (const auto faults = validate(options); !faults.empty()) {
    return invalid_options(redacted(url), faults);
  }
  return Destination{redacted(url), false, [options, make] { return make(options); }};
}

/// Copies the URL and the TLS files of a receiver or worker into a broker's own options.
template <class Connection, class Given>
void set_connection(Connection& connection, const std::string& url, const Given& given) {
  connection.url = url;
  connection.ca_file = given.ca_file;
  connection.certificate_file = given.certificate_file;
  connection.key_file = given.key_file;
}

/// Returns the consumer of `queue` that `make` creates, unless `options` are invalid.
template <class Options>
Result<ConsumerSource> validated_consumer(const std::string& url, const std::string& queue,
                                          const Options& options,
                                          std::unique_ptr<Consumer> (*make)(Options)) {
  if (auto faults = validate(options); !faults.empty()) {
    if (queue.empty()) faults.emplace_back("--from-queue names the queue, topic or stream.");
    return invalid_options(redacted(url), faults);
  }
  return ConsumerSource{redacted(url) + " " + queue, [options, make] { return make(options); }};
}

/// Returns a source that reads a queue's tasks from the stream with the same name. All workers read
/// it at the same time.
template <class Options>
Result<Source> stream_source(const std::string& url, const SourceOptions& given, Options options,
                             std::unique_ptr<Consumer> (*make)(Options)) {
  set_connection(options, url, given.amqp);
  options.stream = given.amqp.queue;
  options.ordered = false;
  if (const auto faults = validate(options); !faults.empty()) {
    return invalid_options(redacted(url), faults);
  }
  return Source{redacted(url) + " " + options.stream,
                [options, make] { return make_task_source(make(options)); }};
}

}  // namespace postrider::registry
