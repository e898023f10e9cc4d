// bench-publishers --events N --pairs K --rabbitmq-port P [--only DESTINATION]
//
// Prints {"nats": [[bare, product], …], …}.
#include <algorithm>
#include <iostream>
#include <map>
#include <stdexcept>
#include <vector>

#include <nlohmann/json.hpp>

#include "bench/publishers/race.hpp"

namespace postrider::bench {
namespace {

constexpr std::size_t aggregates = 50'000;
constexpr std::size_t heat_messages = 25'000;
constexpr milliseconds patience{60'000};

const std::map<std::string, Rates (*)(const Arguments&)> races{
    {"http", race_http},         {"kafka", race_kafka}, {"nats", race_nats},
    {"rabbitmq", race_rabbitmq}, {"redis", race_redis},
};

std::string id_of(std::size_t number) {
  const auto digits = std::to_string(number);
  std::string id = "0190a5b2-7c3d-7e4f-8a6b-000000000000";
  std::copy_backward(digits.begin(), digits.end(), id.end());
  return id;
}

Message message_of(std::size_t number) {
  auto event = std::make_shared<Event>();
  event->seq = Seq(static_cast<std::int64_t>(number));
  event->id = EventId(Uuid::parse(id_of(number)).value());
  event->aggregate = Aggregate{"account", std::to_string(number % aggregates)};
  event->type = "account.changed";
  event->payload = payload;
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

}  // namespace

std::array<std::pair<const char*, std::string>, 6> bare_headers(std::size_t number) {
  return {{{"postrider-id", id_of(number)},
           {"postrider-type", "account.changed"},
           {"postrider-seq", std::to_string(number)},
           {"postrider-aggregate-type", "account"},
           {"postrider-aggregate-id", std::to_string(number % aggregates)},
           {"content-type", "application/json"}}};
}

Rates alternate(const Arguments& arguments, const Side& bare, const Side& product) {
  const auto events = static_cast<std::size_t>(arguments.number("events", 1));
  const auto heats = std::max<std::size_t>(1, events / heat_messages);
  const auto messages = events / heats;
  const auto run_pair = [&] {
    double bare_seconds = 0;
    double product_seconds = 0;
    for (std::size_t heat = 0; heat < heats; ++heat) {
      if (heat % 2 == 0) bare_seconds += bare(messages);
      product_seconds += product(messages);
      if (heat % 2 == 1) bare_seconds += bare(messages);
    }
    const auto sent = static_cast<double>(heats * messages);
    return std::pair(sent / bare_seconds, sent / product_seconds);
  };
  bare(2 * messages);
  product(2 * messages);
  Rates rates(static_cast<std::size_t>(arguments.number("pairs", 1)));
  std::ranges::generate(rates, run_pair);
  return rates;
}

double seconds_of(const std::function<void()>& send) {
  const auto begun = std::chrono::steady_clock::now();
  send();
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - begun;
  return took.count();
}

double seconds_of(std::size_t messages, Publisher& publisher) {
  std::vector<Message> all;
  for (std::size_t number = 1; number <= messages; ++number)
    all.push_back(message_of(number));
  return seconds_of([&] { send_all(all, publisher); });
}

}  // namespace postrider::bench

int main(int count, char** words) {
  using namespace postrider::bench;
  try {
    const Arguments arguments(count, words);
    nlohmann::json result;
    for (const auto& [name, race] : races) {
      if (arguments.text("only", name) == name) result[name] = race(arguments);
    }
    std::cout << result << "\n";
    return 0;
  } catch (const std::exception& failure) {
    std::cout << failure.what() << "\n";
    return 1;
  }
}
