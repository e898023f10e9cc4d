#include "runtime/assembly/sources.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <chrono>
#include <utility>
#include "config/secret_files.hpp"
#include "registry/rotation.hpp"

namespace postrider::runtime {

namespace {

constexpr std::size_t default_receive_concurrency = 8;

/// Makes the source read the files of [worker] again before each connection.
void follow_secret_files(registry::Source& source, const config::Settings& settings) {
  const auto remake = [settings]() -> Result<std::unique_ptr<TaskSource>> {
    const auto now = config::reread(settings, "worker");
    if (!now) return now.error();
    const auto found = registry::find_source(now->worker_source.url, {now->worker_source});
    if (!found) return found.error();
    return found->source();
  };
  source.source = [first = std::move(source.source), files = config::files_of(settings, "worker"),
                   remake] { return registry::with_rotation(first(), files, remake); };
}

Result<MessageSource> open_message_source(const config::ReceiveSettings& settings) {
  registry::ConsumerOptions options;
  options.queue = settings.queue;
  options.group = settings.group.empty() ? settings.consumer : settings.group;
  options.takeover_after = settings.takeover_after;
  options.ordered = settings.ordered;
  options.ca_file = settings.ca_file;
  options.certificate_file = settings.certificate_file;
  options.key_file = settings.key_file;
  options.nats_credentials_file = settings.nats_credentials_file;
  options.kafka = settings.kafka;
  // A rebalance waits this long for running handlers. The user's properties come later, and win.
  const auto handover = std::clamp<milliseconds>(settings.timeout + std::chrono::minutes(1),
                                                 std::chrono::minutes(5), std::chrono::hours(24));
  options.kafka.properties.insert(options.kafka.properties.begin(),
                                  fmt::format("max.poll.interval.ms: {}", handover.count()));
  const auto found = POSTRIDER_TRY(registry::find_consumer(settings.from, options));
  return MessageSource{found.shown_url, found.consumer()};
}

}  // namespace

Result<registry::Source> open_task_source(const config::Settings& settings) {
  const auto& from = settings.worker_source;
  if (from.url.empty() && from.queue.empty()) return registry::Source();
  auto source = registry::find_source(from.url, {from});
  if (source) follow_secret_files(*source, settings);
  return source;
}

Result<MessageSource> open_rotating_source(const config::Settings& settings) {
  auto source = open_message_source(settings.receive);
  if (!source) return source;
  const auto remake = [settings]() -> Result<std::unique_ptr<Consumer>> {
    const auto now = POSTRIDER_TRY(config::reread(settings, "receive"));
    auto next = POSTRIDER_TRY(open_message_source(now.receive));
    return std::move(next.consumer);
  };
  source->consumer = registry::with_rotation(std::move(source->consumer),
                                             config::files_of(settings, "receive"), remake);
  return source;
}

Result<ReceiverOptions> receiver_options(const config::Settings& settings) {
  const auto& given = settings.receive;
  ReceiverOptions receiver;
  receiver.consumer = given.consumer;
  receiver.source = given.source;
  receiver.retry_delays = given.retry_delays;
  receiver.halt_on_failure = given.halt_on_failure;
  receiver.keep_errors = settings.worker.keep_errors;
  receiver.concurrency = given.concurrency.value_or(default_receive_concurrency);
  receiver.prefetch = given.prefetch;
  receiver.prefetch_bytes = given.prefetch_bytes;
  receiver.queue = given.inbox_queue;
  receiver.decode = POSTRIDER_TRY(make_decoder(given.layout));
  if (const auto faults = validate(receiver); !faults.empty()) return config_error(faults.front());
  return receiver;
}

}  // namespace postrider::runtime
