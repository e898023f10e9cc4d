#pragma once
/// \file
/// A publisher and its bare client library send the same messages to the same server, in turn. No
/// database and no relay take part. One file per destination; its bare side uses nothing of ours.

#include <array>
#include <cstddef>
#include <functional>
#include <string>
#include <utility>

#include <postrider/publisher.hpp>

#include "bench/arguments.hpp"

namespace postrider::bench {

inline constexpr std::size_t window = 1000;
inline const std::string payload(300, 'x');

/// Messages per second, from connecting to the last confirmation.
struct Rates {
  double bare = 0;
  double product = 0;
};

/// The headers that the plain format gives to message `number`.
[[nodiscard]] std::array<std::pair<const char*, std::string>, 6> bare_headers(std::size_t number);
[[nodiscard]] double rate_of(std::size_t messages, const std::function<void()>& send);
/// Keeps the window full. Throws unless every message is confirmed.
[[nodiscard]] double rate_of(std::size_t messages, Publisher& publisher);

Rates race_http(std::size_t messages, const Arguments& arguments);
Rates race_kafka(std::size_t messages, const Arguments& arguments);
Rates race_nats(std::size_t messages, const Arguments& arguments);
Rates race_rabbitmq(std::size_t messages, const Arguments& arguments);
Rates race_redis(std::size_t messages, const Arguments& arguments);

}  // namespace postrider::bench
