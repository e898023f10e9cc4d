// bench-publishers --events N --pairs K --conninfo C --rabbitmq-port P [--only DESTINATION]
//
// `--only mail` and `--only sqs` need neither a database nor RabbitMQ.
// Prints messages per second: {"publisher_nats": [[bare, product], …], "cursor_nats": …}.
// `ceiling_…` has nothing of ours in it: the bare client, while a bare loop reads as many rows.
#include <algorithm>
#include <future>
#include <iostream>
#include <map>
#include <optional>
#include <stdexcept>
#include <vector>

#include <nlohmann/json.hpp>

#include "base/allocator.hpp"
#include "bench/bare.hpp"
#include "bench/publishers/databases.hpp"
#include "bench/publishers/race.hpp"

namespace postrider::bench {
namespace {

constexpr milliseconds patience{60'000};

const std::map<std::string, void (*)(const Arguments&, const Race&)> races{
    {"http", race_http}, {"http_64", race_http_64},   {"kafka", race_kafka},
    {"nats", race_nats}, {"rabbitmq", race_rabbitmq}, {"redis", race_redis},
    {"mail", race_mail}, {"sqs", race_sqs},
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

class Races {
 public:
  explicit Races(const Arguments& arguments)
      : events_(static_cast<std::size_t>(arguments.number("events", 1))),
        pairs_(arguments.number("pairs", 1)),
        conninfo_(arguments.text("conninfo")) {}

  void measure(const std::string& destination, const Track& track) {
    const auto messages = std::max<std::size_t>(events_ / track.divisor, 1);
    if (!track.only_payload.empty()) return compare_publisher(destination, track, messages);
    if (!databases_) {
      cursor_ = databases_.emplace(conninfo_).cursor_feed();
      others_ = databases_->other_feeds();
    }
    (void)heat(track, cursor_, messages);  // warms the server up
    for (std::int64_t pair = 0; pair < pairs_; ++pair)
      compare(destination, track, messages);
    if (!track.from_every_store) return;
    const auto few = std::max<std::size_t>(events_ / 10, 1);
    for (const auto& [name, feed] : others_)
      rates_[name + "_" + destination].push_back(
          {0, static_cast<double>(few) / heat(track, feed, few)});
  }

  [[nodiscard]] const nlohmann::json& rates() const { return rates_; }

 private:
  static double heat(const Track& track, const Feed& feed, std::size_t messages) {
    const auto seconds = feed(messages, track.publisher());
    track.clear(messages);
    return seconds;
  }

  static Feed bare(const Track& track) {
    return [&](std::size_t messages, auto) { return seconds_of([&] { track.bare(messages); }); };
  }

  /// Neither waits for the other, and nothing is marked or ordered: a relay has more to do.
  [[nodiscard]] Feed bare_beside_reading(const Track& track) const {
    return [&](std::size_t messages, auto) {
      return seconds_of([&] {
        auto reading = std::async(std::launch::async, read_and_mark, conninfo_,
                                  static_cast<std::int64_t>(messages), "none");
        track.bare(messages);
        reading.get();
      });
    };
  }

  /// There and back, so that a drift of the machine falls on all sides. The two that a goal
  /// compares come twice as often.
  void compare(const std::string& destination, const Track& track, std::size_t messages) {
    const std::map<std::string, Feed> sides{
        {"publisher", std::bind_front(feed_from_memory, payload)},
        {"bare", bare(track)},
        {"cursor", cursor_},
        {"ceiling", bare_beside_reading(track)}};
    std::vector<std::string> order{"publisher", "cursor", "bare", "ceiling", "bare", "cursor"};
    std::map<std::string, double> seconds;
    std::map<std::string, double> sent;
    for (int way = 0; way < 2; ++way, std::ranges::reverse(order)) {
      for (const auto& side : order) {
        seconds[side] += heat(track, sides.at(side), messages);
        sent[side] += static_cast<double>(messages);
      }
    }
    const auto rate = [&](const std::string& side) { return sent[side] / seconds[side]; };
    for (const std::string side : {"publisher", "cursor", "ceiling"})
      rates_[side + "_" + destination].push_back({rate("bare"), rate(side)});
  }

  void compare_publisher(const std::string& destination, const Track& track, std::size_t messages) {
    const Feed product = std::bind_front(feed_from_memory, track.only_payload);
    (void)heat(track, product, messages);  // warms the server up
    const auto sent = 2.0 * static_cast<double>(messages);
    for (std::int64_t pair = 0; pair < pairs_; ++pair) {
      auto product_seconds = heat(track, product, messages);
      const auto bare_seconds =
          heat(track, bare(track), messages) + heat(track, bare(track), messages);
      product_seconds += heat(track, product, messages);
      rates_["publisher_" + destination].push_back({sent / bare_seconds, sent / product_seconds});
    }
  }

  const std::size_t events_;
  const std::int64_t pairs_;
  const std::string conninfo_;
  std::optional<Databases> databases_;  ///< opened for the first destination that needs them
  Feed cursor_;
  std::map<std::string, Feed> others_;
  nlohmann::json rates_;
};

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
    const Arguments arguments(count, words);
    Races all(arguments);
    for (const auto& [name, race] : races) {
      if (arguments.text("only", name) != name) continue;
      race(arguments, std::bind_front(&Races::measure, &all, name));
    }
    std::cout << all.rates() << "\n";
    return 0;
  } catch (const std::exception& failure) {
    std::cout << failure.what() << "\n";
    return 1;
  }
}
