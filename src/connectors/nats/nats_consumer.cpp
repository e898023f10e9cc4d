// One pull request is outstanding at a time. It ends when its batch is complete, or with a status
// message. Source: NATS's reference of the JetStream wire API.

#include <postrider/consumer/nats.hpp>

#include <algorithm>
#include <charconv>
#include <sstream>
#include <utility>

#include "base/derived_id.hpp"
#include "base/try.hpp"
#include "connectors/common/option_checks.hpp"
#include "connectors/common/pull_consumer.hpp"
#include "connectors/common/server_url.hpp"
#include "connectors/nats/jetstream_reply.hpp"
#include "connectors/nats/nats_connection.hpp"
#include "connectors/nats/nats_errors.hpp"
#include "connectors/nats/reading_turn.hpp"

namespace postrider {
namespace nats {
namespace {

constexpr milliseconds status_patience{1'000};  // beyond the expiry of a request
constexpr int reports_per_ack_wait = 3;
constexpr std::uint64_t state_request = 0;  // pull requests count from 1

constexpr const char* headers_only_fault =
    "The consumer delivers messages without their bodies; turn its headers_only off.";

std::string api_subject(const std::string& operation, const NatsConsumerOptions& options) {
  return "$JS.API.CONSUMER." + operation + '.' + options.stream + '.' + options.consumer;
}

Result<void> ask_for_state(Connection& connection, const NatsConsumerOptions& options) {
  return connection.publish(
      Packet(api_subject("INFO", options), connection.reply_subject(state_request), ""));
}

Headers unescaped_headers(const Packet& packet) {
  auto headers = packet.headers();
  for (auto& [name, value] : headers) {
    if (name.starts_with("ce-")) value = broker::percent_decoded(value).value_or(value);
  }
  if (auto type = headers.extract("Content-Type"))
    headers["content-type"] = std::move(type.mapped());
  return headers;
}

/// `headers_only` can be turned on while a client reads. A stream that republishes only headers
/// adds the size too, together with its name.
bool has_lost_its_body(const IncomingMessage& message) {
  return message.body.empty() && message.headers.contains("Nats-Msg-Size") &&
         message.headers.at("Nats-Msg-Size") != "0" && !message.headers.contains("Nats-Stream");
}

/// What the reply subject of a message says about it.
struct DeliveryInfo {
  std::int64_t count = 0;     ///< of this message's deliveries
  std::int64_t sequence = 0;  ///< in the stream
  std::int64_t number = 0;    ///< among all deliveries of the consumer
  std::int64_t stored_at_ns = 0;
};

/// The subject is $JS.ACK.[domain.account.]stream.consumer, these four numbers, and further tokens.
Result<DeliveryInfo> delivery_info_of(const std::string& subject) {
  constexpr std::size_t short_form = 9;
  std::vector<std::string> tokens;
  std::istringstream text(subject);
  for (std::string token; std::getline(text, token, '.');)
    tokens.push_back(token);
  if (tokens.size() < short_form || !subject.starts_with("$JS.ACK."))
    return error_of(NATS_PROTOCOL_ERROR);
  std::size_t at = tokens.size() == short_form ? 4 : 6;
  DeliveryInfo info;
  for (auto* value : {&info.count, &info.sequence, &info.number, &info.stored_at_ns}) {
    const auto& token = tokens[at++];
    std::from_chars(token.data(), token.data() + token.size(), *value);
  }
  return info;
}

pull::Entry entry_of(const Packet& packet, const DeliveryInfo& info, const std::string& stream,
                     const ConsumerState& consumer) {
  const auto sequence = std::to_string(info.sequence);
  IncomingMessage message;
  message.headers = unescaped_headers(packet);
  message.body = packet.body();
  message.redelivered = info.count > 1;
  message.last_delivery = consumer.max_deliver > 0 && info.count >= consumer.max_deliver;
  message.topic = packet.subject();
  // With the time, because a stream that is created again starts again at 1.
  message.position = stream + ':' + sequence + ':' + std::to_string(info.stored_at_ns);
  message.properties = {{"broker", "nats"},
                        {"stream", stream},
                        {"sequence", sequence},
                        {"timestamp", std::to_string(info.stored_at_ns / 1'000'000)},
                        {"delivery_count", std::to_string(info.count)}};
  return {sequence, std::string(packet.reply()), std::move(message)};
}

/// Counts the messages that the stream has deleted before their first delivery. They show as a gap
/// in the stream's sequence between two deliveries that follow each other.
class GapCounter {
 public:
  explicit GapCounter(const ConsumerState& consumer)
      : filtered_(consumer.filtered),
        // What was deleted before a new consumer's first message was never meant for it.
        known_(consumer.deliveries > 0),
        number_(consumer.deliveries),
        sequence_(consumer.last_sequence) {}

  /// Returns how many are missing before this delivery.
  std::size_t observe(const DeliveryInfo& delivery) {
    if (std::exchange(number_, delivery.number) + 1 != delivery.number) known_ = false;
    if (delivery.count > 1 || filtered_) return 0;
    const auto gap = delivery.sequence - std::exchange(sequence_, delivery.sequence) - 1;
    return std::exchange(known_, true) && gap > 0 ? static_cast<std::size_t>(gap) : 0;
  }

 private:
  bool filtered_;
  bool known_;  // no other client has had a delivery since `sequence_`
  std::int64_t number_;
  std::int64_t sequence_;
};

/// The start of the subjects on which all clients of the consumer listen. It has the form of any
/// other inbox, and only the server publishes there, so a user needs no further permission.
std::string common_inbox(const NatsConsumerOptions& options) {
  return "_INBOX." + derived_id(options.stream, options.consumer, "turn") + '.';
}

class PullSubscription final : public pull::Subscription {
 public:
  PullSubscription(NatsConsumerOptions options, ConsumerState consumer, Connection connection)
      : options_(std::move(options)), consumer_(consumer), connection_(std::move(connection)) {}

  Result<pull::Fetched> fetch(pull::Demand demand, const Bell& bell,
                              milliseconds patience) override {
    if (options_.ordered) POSTRIDER_TRY(announce());
    if (demand.messages > 0 && awaited_ == 0 && (!options_.ordered || turn_.may_read())) {
      if (auto asked = ask(demand.messages); !asked) return asked.error();
    }
    std::vector<Packet> packets;
    if (auto alive = connection_.receive(packets, &bell, patience); !alive) return alive.error();
    pull::Fetched fetched;
    for (const auto& packet : packets) {
      if (auto taken = take(packet, fetched); !taken) return taken.error();
    }
    // Server 2.9 ignores requests to a deleted consumer, so silence is a reason to ask for it.
    if (awaited_ > 0 && packets.empty() && answered_by_.passed()) {
      awaited_ = 0;
      if (auto asked = ask_for_state(connection_, options_); !asked) return asked.error();
    }
    return fetched;
  }

  Result<void> acknowledge(const std::vector<pull::Handle>& handles, Deadline deadline) override {
    return signal(handles, "+ACK", deadline);
  }

  // JetStream does not tell a client that it has given a message to another.
  Result<std::set<pull::Handle>> keep(const std::vector<pull::Handle>& handles,
                                      Deadline deadline) override {
    if (auto sent = signal(handles, "+WPI", deadline); !sent) return sent.error();
    return std::set<pull::Handle>();
  }

  Result<std::optional<std::int64_t>> lag(Deadline /*deadline*/) override {
    if (auto asked = ask_for_state(connection_, options_); !asked) return asked.error();
    return std::optional(undelivered_);
  }

  [[nodiscard]] bool stands_by() const override { return options_.ordered && turn_.stands_by(); }

  // What is left comes again after ack_wait. A -NAK could hand it to our own outstanding request.
  void leave(Deadline /*deadline*/) override {}

 private:
  Result<void> announce() {
    const auto announcement = turn_.announcement();
    if (!announcement) return {};
    return connection_.publish(Packet(api_subject("INFO", options_), common_ + *announcement, ""));
  }

  Result<void> ask(std::size_t count) {
    if (consumer_.max_batch > 0)
      count = std::min(count, static_cast<std::size_t>(consumer_.max_batch));
    awaited_ = count;
    // The request of a dead client must be gone before its messages are due again.
    auto expiry = options_.progress_interval;
    if (consumer_.max_expires > milliseconds(0)) expiry = std::min(expiry, consumer_.max_expires);
    answered_by_ = Deadline::after(expiry + status_patience);
    return connection_.publish(Packet(api_subject("MSG.NEXT", options_),
                                      connection_.reply_subject(++request_),
                                      pull_request(count, expiry)));
  }

  Result<void> take(const Packet& packet, pull::Fetched& fetched) {
    if (connection_.request_of(packet) == state_request) {
      const auto state = consumer_state_of(packet);
      if (!state) return state.error();
      undelivered_ = state->undelivered;
      return {};
    }
    if (packet.reply().empty() && packet.subject().starts_with(common_)) {
      turn_.on_heard(packet.subject().substr(common_.size()),
                     POSTRIDER_TRY(consumer_state_of(packet)));
      return {};
    }
    if (packet.reply().empty()) {
      if (connection_.request_of(packet) == request_) awaited_ = 0;
      return check_pull_status(packet);
    }
    const auto info = delivery_info_of(std::string(packet.reply()));
    if (!info) return info.error();
    auto entry = entry_of(packet, *info, options_.stream, consumer_);
    if (has_lost_its_body(entry.message)) return broker::require_none({headers_only_fault});
    fetched.vanished += gaps_.observe(*info);
    fetched.entries.push_back(std::move(entry));
    if (awaited_ > 0) --awaited_;
    return {};
  }

  Result<void> signal(const std::vector<pull::Handle>& handles, std::string_view word,
                      Deadline deadline) {
    for (const auto& handle : handles) {
      if (auto sent = connection_.publish(Packet(handle, "", word)); !sent) return sent;
    }
    return connection_.flush(deadline);
  }

  const NatsConsumerOptions options_;
  const ConsumerState consumer_;
  const std::string common_ = common_inbox(options_);
  ReadingTurn turn_{std::to_string(system_random()->next()), options_.progress_interval, consumer_};
  Connection connection_;
  GapCounter gaps_{consumer_};
  std::int64_t undelivered_ = consumer_.undelivered;
  std::uint64_t request_ = 0;
  std::size_t awaited_ = 0;  // messages of the outstanding request
  Deadline answered_by_ = Deadline::after({});
};

Result<ConsumerState> look_up(Connection& connection, const NatsConsumerOptions& options) {
  const auto deadline = Deadline::after(options.connect_timeout);
  auto alive = ask_for_state(connection, options);
  std::vector<Packet> replies;
  while (alive && replies.empty() && !deadline.passed())
    alive = connection.receive(replies, nullptr, deadline.remaining());
  if (!alive) return alive.error();
  if (replies.empty()) return error_of(NATS_TIMEOUT);
  return consumer_state_of(replies.front());
}

std::vector<std::string> mismatches(const ConsumerState& consumer,
                                    const NatsConsumerOptions& options) {
  std::vector<std::string> faults;
  if (!consumer.explicit_pull) {
    faults.emplace_back(
        "The consumer could lose messages; create it as a pull consumer with ack_policy explicit.");
  }
  if (consumer.headers_only) faults.emplace_back(headers_only_fault);
  if (const milliseconds least = reports_per_ack_wait * options.progress_interval;
      consumer.ack_wait < least) {
    faults.push_back("The consumer's ack_wait is too short. Raise it to at least " +
                     std::to_string(least.count()) +
                     " ms, and also its first backoff if it has one.");
  }
  return faults;
}

Result<std::unique_ptr<pull::Subscription>> subscribe(const NatsConsumerOptions& options,
                                                      std::size_t /*turn*/) {
  if (auto valid = broker::require_none(validate(options)); !valid) return valid.error();
  auto connection = Connection::open(options);
  if (!connection) return connection.error();
  if (options.ordered) POSTRIDER_TRY(connection->listen(common_inbox(options) + '*'));
  const auto consumer = look_up(*connection, options);
  if (!consumer) return consumer.error();
  if (auto fits = broker::require_none(mismatches(*consumer, options)); !fits) return fits.error();
  return {std::make_unique<PullSubscription>(options, *consumer, std::move(connection).value())};
}

}  // namespace
}  // namespace nats

std::vector<std::string> validate(const NatsConsumerOptions& options) {
  auto faults = nats::faults_of(options);
  if (!nats::is_name(options.stream) || !nats::is_name(options.consumer)) {
    faults.emplace_back(
        "stream and consumer must be names without spaces, dots, wildcards and slashes.");
  }
  broker::check_timeout("progress_interval", options.progress_interval, faults);
  return faults;
}

std::unique_ptr<Consumer> make_nats_consumer(NatsConsumerOptions options) {
  // With the durable consumer, as two of them may filter different subjects of one stream.
  const ConsumerTraits traits{"nats", options.progress_interval,
                              "nats:" + options.stream + '/' + options.consumer};
  return pull::make_consumer(traits, std::bind_front(nats::subscribe, std::move(options)));
}

}  // namespace postrider
