#pragma once
/// \file
/// The product and a bare client library send the same messages to the same server, in turn. One
/// file per destination; its bare side uses nothing of ours.

#include <array>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include <postrider/publisher.hpp>

namespace postrider::bench {

inline constexpr std::size_t aggregates = 50'000;
inline constexpr std::size_t window = 1000;
inline const std::string payload(300, 'x');

/// Gives so many messages to a publisher, and returns the seconds until all are confirmed.
using Feed = std::function<double(std::size_t messages, std::unique_ptr<Publisher>)>;

/// A running server, and the two ways to send to it. Each connects anew.
struct Track {
  std::function<void(std::size_t messages)> bare;
  std::function<std::unique_ptr<Publisher>()> publisher;
  /// Not timed. After each round: removes so many messages that have arrived.
  std::function<void(std::size_t messages)> clear = [](std::size_t) {};
  /// A slow destination gets this part of the messages, so that each round takes about a second.
  std::size_t divisor = 1;
  /// If it is set, only the publisher is compared with the bare client, and is given this payload.
  std::string only_payload = {};
};

/// Measures on a track.
using Race = std::function<void(const Track&)>;

/// The headers that the plain format gives to message `number`.
[[nodiscard]] std::array<std::pair<const char*, std::string>, 6> bare_headers(std::size_t number);

void race_http(const Race& race);
void race_kafka(const Race& race);
void race_mail(const Race& race);
void race_nats(const Race& race);
void race_rabbitmq(const Race& race);
void race_redis(const Race& race);
void race_sqs(const Race& race);

}  // namespace postrider::bench
