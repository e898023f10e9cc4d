#pragma once
/// \file
/// A publisher and its bare client library send the same messages to the same server, in turn. No
/// database and no relay take part. One file per destination; its bare side uses nothing of ours.

#include <array>
#include <cstddef>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include <postrider/publisher.hpp>

#include "bench/arguments.hpp"

namespace postrider::bench {

inline constexpr std::size_t window = 1000;
inline const std::string payload(300, 'x');

/// Pairs of messages per second, bare and product, from connecting to the last confirmation.
using Rates = std::vector<std::pair<double, double>>;
/// Sends so many messages over a new connection and returns the seconds that it took.
using Side = std::function<double(std::size_t messages)>;

/// After a warm-up of both, `--pairs` pairs of `--events` messages a side. A pair is run in short
/// heats, A B B A …, so that a slow second of the machine falls on both sides.
[[nodiscard]] Rates alternate(const Arguments& arguments, const Side& bare, const Side& product);

/// The headers that the plain format gives to message `number`.
[[nodiscard]] std::array<std::pair<const char*, std::string>, 6> bare_headers(std::size_t number);
[[nodiscard]] double seconds_of(const std::function<void()>& send);
/// Keeps the window full. Throws unless every message is confirmed.
[[nodiscard]] double seconds_of(std::size_t messages, Publisher& publisher);

Rates race_http(const Arguments& arguments);
Rates race_kafka(const Arguments& arguments);
Rates race_nats(const Arguments& arguments);
Rates race_rabbitmq(const Arguments& arguments);
Rates race_redis(const Arguments& arguments);

}  // namespace postrider::bench
