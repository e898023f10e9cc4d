// Each message is a request whose reply subject ends with its attempt, so acknowledgements may come
// in any order, late or twice.

#include <postrider/publisher/nats.hpp>

#include <utility>

#include <postrider/route.hpp>

#include "base/try.hpp"
#include "connectors/common/address_check.hpp"
#include "connectors/common/envelope.hpp"
#include "connectors/common/option_checks.hpp"
#include "connectors/common/pipeline.hpp"
#include "connectors/nats/jetstream_reply.hpp"
#include "connectors/nats/nats_connection.hpp"
#include "connectors/nats/stream_lookup.hpp"
#include "values/event_template.hpp"

namespace postrider {
namespace nats {
namespace {

Result<EventTemplate> parse_subject(const NatsOptions& options) {
  const bool debezium = options.format.kind == MessageFormat::debezium;
  const auto fallback = debezium ? publisher::debezium_topic : "{type}";
  return EventTemplate::parse("The subject", options.subject.empty() ? fallback : options.subject);
}

/// Finds a template that would make a dead letter of every event, such as "orders.>".
Result<void> check_template(const NatsOptions& options) {
  if (const auto parsed = parse_subject(options); !parsed) return parsed.error();
  return options.subject.empty() ? Result<void>() : check_subject(options.subject);
}

/// A stream deduplicates across its subjects. Without the subject it would drop the copy of a
/// second route, and without the generation an operator's replay.
std::string message_id(const Message& message, const std::string& subject) {
  return message.event->id.value().to_string() + ':' + std::to_string(message.generation) + ':' +
         subject;
}

class NatsPipeline final : public publisher::Pipeline {
 public:
  NatsPipeline(const NatsOptions& options, Connection connection)
      : options_(options),
        subject_(parse_subject(options).value()),
        connection_(std::move(connection)) {}

  Result<void> send(const Message& message) override {
    const auto subject = subject_.render(*message.event);
    if (!subject) return subject.error();
    if (auto valid = check_subject(*subject); !valid) return valid;
    POSTRIDER_TRY(storage_.admit(*subject));

    const auto envelope = wrap_body(*message.event, options_.format, publisher::nats_binding);
    Packet packet(*subject, connection_.reply_subject(message.attempt.value()),
                  envelope.body(*message.event));
    if (auto added = add_headers(*message.event, envelope, packet); !added) return added;
    if (options_.deduplicate) packet.add_header("Nats-Msg-Id", message_id(message, *subject));
    if (!options_.stream.empty()) packet.add_header("Nats-Expected-Stream", options_.stream);
    return connection_.publish(std::move(packet));
  }

  Result<void> exchange(std::vector<MessageOutcome>& answers, const Bell& bell,
                        milliseconds patience) override {
    std::vector<Packet> replies;
    auto alive = connection_.receive(replies, &bell, patience);
    for (const auto& reply : replies) {
      if (const auto attempt = connection_.request_of(reply)) {
        answers.push_back({AttemptId(*attempt), outcome_of_ack(reply, options_.stream)});
        if (answers.back().outcome.code == "stream_missing") storage_.forget();
      }
    }
    return alive;
  }

  Result<std::string> check(const Event* event, Deadline deadline) override {
    // A named stream is known even where the subject depends on the event.
    if (!options_.stream.empty()) POSTRIDER_TRY(storage_.admit({}));
    return publisher::check_address("subject", subject_, event, [&](const std::string& subject) {
      return find_stream(subject, deadline);
    });
  }

 private:
  Result<std::string> find_stream(const std::string& subject, Deadline deadline) {
    if (auto valid = check_subject(subject); !valid) return valid.error();
    const auto stream = find_stream_name(connection_, subject, deadline);
    if (!stream) return stream.error();
    if (!stream->empty() && (options_.stream.empty() || *stream == options_.stream)) {
      POSTRIDER_TRY(storage_.admit(subject));
      return "The stream " + *stream + " takes the subject " + subject + ".";
    }
    return Error{ErrorCode::not_found, Disposition::stop,
                 (stream->empty() ? "No stream" : "A stream other than " + options_.stream) +
                     " takes the subject " + subject + ". Check the subjects of the stream.",
                 "nats", ""};
  }

  Result<void> add_headers(const Event& event, const publisher::Envelope& envelope,
                           Packet& packet) const {
    Result<void> valid;
    const auto add = [&](std::string_view name, std::string_view value) {
      if (valid) valid = check_header(name, value);
      if (valid) packet.add_header(name, value);
    };
    for_each_header(event, envelope, options_.format.kind, publisher::nats_binding, add);
    for (const auto& [name, value] : envelope.attributes)
      add(name, value);
    return valid;
  }

  const NatsOptions options_;
  const EventTemplate subject_;
  Connection connection_;
  StorageCheck storage_{options_};
};

Result<std::unique_ptr<publisher::Pipeline>> open_pipeline(const NatsOptions& options,
                                                           std::size_t /*turn*/) {
  if (auto valid = broker::require_none(validate(options)); !valid) return valid.error();
  auto connection = Connection::open(options);
  if (!connection) return connection.error();
  return {std::make_unique<NatsPipeline>(options, std::move(connection).value())};
}

}  // namespace
}  // namespace nats

std::vector<std::string> validate(const NatsOptions& options) {
  auto faults = nats::faults_of(options);
  if (const auto valid = nats::check_template(options); !valid) {
    faults.push_back(valid.error().message);
  }
  if (!options.stream.empty() && !nats::is_name(options.stream)) {
    faults.emplace_back("stream must be a name without spaces, dots, wildcards and slashes.");
  }
  publisher::check_format(options.format, faults);
  broker::check_count("window", options.window, 1, Route::most_window, faults);
  return faults;
}

std::unique_ptr<Publisher> make_nats_publisher(NatsOptions options) {
  const PublisherTraits traits{.name = "nats",
                               .window = options.window,
                               .durable = false,
                               .detects_unroutable = true,
                               .deduplicates = options.deduplicate};
  return publisher::make_pipelined_publisher(
      traits, std::bind_front(nats::open_pipeline, std::move(options)));
}

}  // namespace postrider
