// bench-publishers --destination NAME --events N --pairs K --conninfo C
// bench-publishers --list
//
// Prints messages per second: {"publisher_nats": [[bare, product], …], "relay_nats": …}. The
// destinations `mail` and `sqs` measure only the publisher, and need no database.
#include <algorithm>
#include <iostream>
#include <map>
#include <stdexcept>
#include <vector>

#include <nlohmann/json.hpp>

#include "base/allocator.hpp"
#include "bench/arguments.hpp"
#include "bench/publishers/databases.hpp"
#include "bench/publishers/race.hpp"

namespace postrider::bench {
namespace {

constexpr milliseconds patience{60'000};

const std::map<std::string, void (*)(const Race&)> races{
    {"http", race_http},   {"kafka", race_kafka}, {"nats", race_nats}, {"rabbitmq", race_rabbitmq},
    {"redis", race_redis}, {"mail", race_mail},   {"sqs", race_sqs},
};

std::string id_of(std::size_t number) {
  const auto digits = std::to_string(number);
  std::string id = "0190a5b2-7c3d-7e4f-8a6b-000000000000";
  std::copy_backward(digits.begin(), digits.end(), id.end());
  return id;
}

Message message_of(std::size_t number, const std::string& body) {
  auto event = std::make_shared<Event>();
  event->seq = Seq(static_cast<std::int64_t>(number));
  event->id = EventId(Uuid::parse(id_of(number)).value());
  event->aggregate = Aggregate{"account", std::to_string(number % aggregates)};
  event->type = "account.changed";
  event->payload = body;
  event->content_type = "application/json";
  return {AttemptId(number), event, DispatchId(), patience};
}

void send_all(std::span<const Message> left, Publisher& publisher) {
  std::size_t in_flight = 0;
  while (!left.empty() || in_flight > 0) {
    const auto count = std::min(left.size(), publisher.traits().window - in_flight);
    const auto submitted = publisher.submit(left.first(count), Deadline::after(patience));
    if (!submitted) throw std::runtime_error(describe(submitted.error()));
    left = left.subspan(count);
    in_flight += count;
    for (const auto& [attempt, outcome] : publisher.poll(Deadline::after(patience))) {
      if (outcome.kind != OutcomeKind::confirmed) throw std::runtime_error(outcome.detail);
      --in_flight;
    }
  }
}

double seconds_of(const std::function<void()>& send) {
  const auto begun = std::chrono::steady_clock::now();
  send();
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - begun).count();
}

double feed_from_memory(const std::string& body, std::size_t messages,
                        std::unique_ptr<Publisher> publisher) {
  std::vector<Message> all;
  for (std::size_t number = 1; number <= messages; ++number)
    all.push_back(message_of(number, body));
  return seconds_of([&] { send_all(all, *publisher); });
}

/// Returns the messages per second of one round.
double rate_of(const Track& track, const Feed& feed, std::size_t messages) {
  const auto seconds = feed(messages, track.publisher());
  track.clear(messages);
  return static_cast<double>(messages) / seconds;
}

nlohmann::json compare(const Arguments& arguments, const Track& track) {
  const auto destination = arguments.text("destination");
  const auto messages = std::max<std::size_t>(
      static_cast<std::size_t>(arguments.number("events", 1)) / track.divisor, 1);
  const bool with_relay = track.only_payload.empty();
  std::map<std::string, Feed> sides{
      {"bare", [&](std::size_t count, auto) { return seconds_of([&] { track.bare(count); }); }},
      {"publisher", std::bind_front(feed_from_memory, with_relay ? payload : track.only_payload)}};
  // The bare client is in the middle and each pair reverses the order, so that a drift of the
  // machine's speed favours no side.
  std::vector<std::string> order{"publisher", "bare", "bare", "publisher"};
  if (with_relay) {
    sides["relay"] = cursor_feed(arguments.text("conninfo"), messages);
    order = {"publisher", "bare", "relay"};
  }
  for (const auto& side : order)
    (void)rate_of(track, sides.at(side), messages);  // This warms the server up.
  nlohmann::json pairs;
  for (auto left = arguments.number("pairs", 1); left > 0; --left, std::ranges::reverse(order)) {
    std::map<std::string, double> rates;
    for (const auto& side : order) {
      rates[side] += rate_of(track, sides.at(side), messages) /
                     static_cast<double>(std::ranges::count(order, side));
    }
    for (const auto& [side, rate] : rates) {
      if (side != "bare") pairs[side + "_" + destination].push_back({rates.at("bare"), rate});
    }
  }
  return pairs;
}

nlohmann::json run(const Arguments& arguments) {
  nlohmann::json result;
  if (arguments.has("list")) {
    for (const auto& entry : races)
      result["destinations"].push_back(entry.first);
    return result;
  }
  const auto race = races.find(arguments.text("destination"));
  if (race == races.end()) throw std::invalid_argument("unknown destination; see --list");
  race->second([&](const Track& track) { result = compare(arguments, track); });
  return result;
}

}  // namespace

std::array<std::pair<const char*, std::string>, 6> bare_headers(std::size_t number) {
  return {{{"postrider-id", id_of(number)},
           {"postrider-type", "account.changed"},
           {"postrider-seq", std::to_string(number)},
           {"postrider-aggregate-type", "account"},
           {"postrider-aggregate-id", std::to_string(number % aggregates)},
           {"content-type", "application/json"}}};
}

}  // namespace postrider::bench

int main(int count, char** words) {
  postrider::keep_freed_memory();
  using namespace postrider::bench;
  try {
    std::cout << run(Arguments(count, words)) << "\n";
    return 0;
  } catch (const std::exception& failure) {
    std::cout << failure.what() << "\n";
    return 1;
  }
}
