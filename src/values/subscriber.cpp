#include "values/subscriber.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/digest.hpp"

namespace postrider {
namespace {

bool is_named_after(const std::string& route, const std::string& job) {
  return route.starts_with(subscriber_prefix) && route == subscriber_route_name(job);
}

char in_route_name(char letter) {
  if (letter >= 'A' && letter <= 'Z') return static_cast<char>(letter - 'A' + 'a');
  // Commands also look up what is no job's name, and a part of a character is not valid text.
  if (static_cast<unsigned char>(letter) > 127) return '_';
  return letter == ':' ? '.' : letter;
}

}  // namespace

// A job's name may be longer than a route's, and have other characters.
std::string subscriber_route_name(const std::string& job) {
  constexpr std::size_t readable_bytes = 40;
  auto readable = job.substr(job.size() - std::min(job.size(), readable_bytes));
  std::ranges::transform(readable, readable.begin(), in_route_name);
  if (readable == job) return std::string(subscriber_prefix) + job;
  const auto digest = fmt::format("{:02x}", fmt::join(sha256({job}), ""));
  return fmt::format("{}{}-{:.12}", subscriber_prefix, readable, digest);
}

bool is_subscriber(const Route& route) {
  return route.job && route.destination.empty() && is_named_after(route.name, route.job->job);
}

bool is_subscriber(const Job& job) {
  return is_named_after(job.route, job.job);
}

std::optional<TaskReceipt> subscriber_receipt(const Job& job) {
  if (!is_subscriber(job)) return std::nullopt;
  return TaskReceipt{"subscriber", "job", job.id().value().to_string(), ""};
}

std::string own_key_prefix(const std::string& route) {
  return route + '/';
}

std::string renamed_key(const std::string& key, const std::string& former_route,
                        const std::string& route) {
  if (!key.starts_with(own_key_prefix(former_route))) return key;
  return route + key.substr(former_route.size());
}

bool are_placed_alike(const Route& one, const Route& other) {
  return one.name == other.name && one.job && other.job && one.job->queue == other.job->queue;
}

Route placed_like(Route route, const Route& model) {
  if (is_subscriber(route) && is_subscriber(model)) {
    route.job->job = model.job->job;
    route.job->queue = model.job->queue;
    route.job->serial_key = renamed_key(route.job->serial_key, route.name, model.name);
  }
  route.name = model.name;
  return route;
}

}  // namespace postrider
