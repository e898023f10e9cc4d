#include <postrider/route.hpp>

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "values/job_check.hpp"
#include "values/parse_word.hpp"
#include "values/subscriber.hpp"
#include "values/type_pattern.hpp"

namespace postrider {
namespace {

/// A job has to wait for the running one whose unique key it has taken. If several aggregates share
/// that key, it therefore orders the jobs. A subscriber with this job derives the same serial key,
/// and can take over in order.
std::string own_serial_key(const JobPolicy& job, bool is_ordered) {
  const bool spans_aggregates = job.unique_key.find("{aggregate_id}") == std::string::npos;
  const auto prefix = own_key_prefix(subscriber_route_name(job.job));
  if (!job.unique_key.empty() && (spans_aggregates || !is_ordered)) return prefix + job.unique_key;
  return is_ordered ? prefix + "{aggregate_type}/{aggregate_id}" : "";
}

constexpr milliseconds least_retry_delay{1};
constexpr milliseconds most_retry_delay = std::chrono::hours(24 * 30);
constexpr milliseconds least_timeout{100};
constexpr milliseconds most_timeout = std::chrono::hours(1);

void check_route_name(std::vector<std::string>& faults, const std::string& name) {
  if (is_plain_name(name)) return;
  faults.push_back(fmt::format(
      "the name '{}' cannot be used. Give 1 to 64 characters of a-z, 0-9, '_', '-' and '.'.",
      name));
}

// Read as a type, "order.*" is covered by whatever covers all that it covers itself.
bool overlap(std::string_view one, std::string_view other) noexcept {
  return type_matches(one, other) || type_matches(other, one);
}

void check_events(std::vector<std::string>& faults, const std::vector<std::string>& events) {
  if (events.empty()) faults.emplace_back("events is empty. Give at least one pattern, or \"*\".");
  for (const auto& pattern : events) {
    if (auto fault = type_pattern_fault(pattern)) faults.push_back(*std::move(fault));
  }
}

struct HeaderCondition {
  std::string_view name;
  std::string_view value;  ///< "*" stands for any value
};

HeaderCondition header_condition(std::string_view text) noexcept {
  const auto equals = text.find('=');
  if (equals == std::string_view::npos) return {};
  return {text.substr(0, equals), text.substr(equals + 1)};
}

/// Whether `route` takes an event that has this header.
bool accepts_header(const Route& route, HeaderCondition header) noexcept {
  return std::ranges::any_of(route.match_headers, [&](std::string_view text) {
    const auto [name, value] = header_condition(text);
    return name == header.name && (value == "*" || value == header.value);
  });
}

/// Whether `route` names a saga's step without the identity that some stores append to it.
bool accepts_plain_step(const Route& route, HeaderCondition header) noexcept {
  constexpr std::size_t suffix_size = 37;  // "@" and a UUID
  if (header.name != "saga-step" || header.value.size() <= suffix_size) return false;
  const auto at = header.value.size() - suffix_size;
  return header.value[at] == '@' &&
         accepts_header(route, {header.name, header.value.substr(0, at)});
}

bool accepts_aggregate_type(const Route& route, std::string_view type) noexcept {
  return std::ranges::find(route.aggregate_types, type) != route.aggregate_types.end();
}

/// Whether an event can meet the conditions of both routes on aggregate type and headers.
bool contents_overlap(const Route& one, const Route& other) noexcept {
  if (!one.aggregate_types.empty() && !other.aggregate_types.empty() &&
      std::ranges::none_of(one.aggregate_types, [&](std::string_view type) {
        return accepts_aggregate_type(other, type);
      })) {
    return false;
  }
  const auto restricts = [](const Route& route, std::string_view name) {
    return std::ranges::any_of(route.match_headers, [&](std::string_view text) {
      return header_condition(text).name == name;
    });
  };
  const auto accepts_a_value_of = [](const Route& route, const Route& from, std::string_view name) {
    return std::ranges::any_of(from.match_headers, [&](std::string_view text) {
      const auto header = header_condition(text);
      return header.name == name && accepts_header(route, header);
    });
  };
  return std::ranges::all_of(one.match_headers, [&](std::string_view text) {
    const auto name = header_condition(text).name;
    return !restricts(other, name) || accepts_a_value_of(one, other, name) ||
           accepts_a_value_of(other, one, name);
  });
}

void check_content_conditions(std::vector<std::string>& faults, const Route& route) {
  for (const auto& type : route.aggregate_types) {
    if (!type.empty() && type.find('*') == std::string::npos) continue;
    faults.push_back(
        fmt::format("aggregate_types has '{}'. Give exact types, such as order.", type));
  }
  for (const auto& text : route.match_headers) {
    const auto [name, value] = header_condition(text);
    const bool padded = name.ends_with(' ') || value.starts_with(' ');
    if (!name.empty() && !padded && (value == "*" || !value.ends_with('*'))) continue;
    faults.push_back(fmt::format(
        "match_headers has '{}'. Write NAME=VALUE with an exact value, or NAME=* for any value.",
        text));
  }
}

void check_retry_delays(std::vector<std::string>& faults, const std::vector<milliseconds>& delays) {
  if (delays.size() > Route::most_retry_delays) {
    faults.push_back(fmt::format("retry_delays has {} entries. Give at most {}.", delays.size(),
                                 Route::most_retry_delays));
  }
  for (const auto delay : delays) {
    if (delay < least_retry_delay || delay > most_retry_delay) {
      faults.push_back(fmt::format("retry_delays holds {} ms. Give {} ms to 30 days.",
                                   delay.count(), least_retry_delay.count()));
    }
  }
}

void check_publish_route(std::vector<std::string>& faults, const Route& route) {
  if (route.destination.empty()) {
    faults.emplace_back("the destination is empty. Give a URL such as file:events.jsonl.");
  }
  if (route.timeout < least_timeout || route.timeout > most_timeout) {
    faults.push_back(fmt::format("timeout is {} ms. Give {} ms to 1 h.", route.timeout.count(),
                                 least_timeout.count()));
  }
  if (route.window < 1 || route.window > Route::most_window) {
    faults.push_back(fmt::format("window is {}. Give 1 to {}.", route.window, Route::most_window));
  }
}

}  // namespace

bool type_matches(std::string_view pattern, std::string_view type) noexcept {
  if (pattern == "*") return true;
  if (!pattern.ends_with(".*")) return pattern == type;
  pattern.remove_suffix(1);  // "order.*" keeps its dot: "order." begins "order.placed"
  return type.size() > pattern.size() && type.starts_with(pattern);
}

std::optional<std::string> type_pattern_fault(std::string_view pattern) {
  const auto star = pattern.find('*');
  const bool is_prefix = pattern.ends_with(".*") && star > 1 && star == pattern.size() - 1;
  if (pattern == "*" || is_prefix || (!pattern.empty() && star == std::string_view::npos))
    return std::nullopt;
  return fmt::format(
      "the event pattern '{}' cannot be used. Give a type such as order.placed, a prefix such as "
      "order.*, or *.",
      pattern);
}

std::string_view to_string(Order order) noexcept {
  switch (order) {
    case Order::aggregate:
      return "aggregate";
    case Order::global:
      return "global";
    case Order::none:
      return "none";
  }
  return "aggregate";
}

std::string_view to_string(OnFailed on_failed) noexcept {
  switch (on_failed) {
    case OnFailed::halt:
      return "halt";
    case OnFailed::skip:
      return "skip";
    case OnFailed::stop:
      return "stop";
  }
  return "halt";
}

std::string_view to_string(OnUnknown on_unknown) noexcept {
  switch (on_unknown) {
    case OnUnknown::retry:
      return "retry";
    case OnUnknown::retry_once:
      return "retry_once";
    case OnUnknown::hold:
      return "hold";
    case OnUnknown::assume_sent:
      return "assume_sent";
  }
  return "retry";
}

std::string_view to_string(Record record) noexcept {
  return record == Record::open ? "open" : "all";
}

std::optional<Order> parse_order(std::string_view text) noexcept {
  return parse_word(text, std::array{Order::aggregate, Order::global, Order::none});
}

std::optional<OnFailed> parse_on_failed(std::string_view text) noexcept {
  return parse_word(text, std::array{OnFailed::halt, OnFailed::skip, OnFailed::stop});
}

std::optional<OnUnknown> parse_on_unknown(std::string_view text) noexcept {
  return parse_word(text, std::array{OnUnknown::retry, OnUnknown::retry_once, OnUnknown::hold,
                                     OnUnknown::assume_sent});
}

std::optional<Record> parse_record(std::string_view text) noexcept {
  return parse_word(text, std::array{Record::open, Record::all});
}

std::vector<std::string> validate(const Route& route) {
  std::vector<std::string> faults;
  check_route_name(faults, route.name);
  check_events(faults, route.events);
  check_content_conditions(faults, route);
  check_retry_delays(faults, route.retry_delays);
  if (route.job) {
    check_job_route(faults, route);
  } else {
    check_publish_route(faults, route);
  }
  return faults;
}

OnFailed default_on_failed(const JobPolicy& job) noexcept {
  return !job.serial_key.empty() && job.serial_limit == 1 ? OnFailed::halt : OnFailed::skip;
}

Route job_route(std::string name, std::vector<std::string> events, JobPolicy job, Order order) {
  const bool is_ordered = order != Order::none && !job.job.starts_with("saga.");
  const bool may_halt = is_ordered || !job.serial_key.empty();
  if (job.serial_key.empty()) job.serial_key = own_serial_key(job, is_ordered);
  Route route;
  route.name = std::move(name);
  route.events = std::move(events);
  route.order = order == Order::global ? order : Order::none;  // `validate` refuses it.
  route.on_failed = may_halt ? default_on_failed(job) : OnFailed::skip;
  route.retry_delays = default_retry_delays();
  route.timeout = JobPolicy::default_timeout;
  route.job = std::move(job);
  return route;
}

bool conflict(const Route& one, const Route& other) noexcept {
  if (one.name == other.name) return true;
  if (!one.job || !other.job) return false;
  if (one.job->job != other.job->job || one.job->queue != other.job->queue) return false;
  if (!contents_overlap(one, other)) return false;
  return std::any_of(one.events.begin(), one.events.end(), [&](std::string_view pattern) {
    return std::any_of(other.events.begin(), other.events.end(),
                       [&](std::string_view against) { return overlap(pattern, against); });
  });
}

bool matches(const Route& route, std::string_view type) noexcept {
  return std::any_of(route.events.begin(), route.events.end(),
                     [&](std::string_view pattern) { return type_matches(pattern, type); });
}

bool matches(const Route& route, const Event& event) noexcept {
  if (!matches(route, event.type)) return false;
  if (!route.aggregate_types.empty() &&
      !(event.aggregate && accepts_aggregate_type(route, event.aggregate->type))) {
    return false;
  }
  return std::ranges::all_of(route.match_headers, [&](std::string_view text) {
    const auto name = header_condition(text).name;
    const auto header = event.headers.find(name);
    return header != event.headers.end() && (accepts_header(route, {name, header->second}) ||
                                             accepts_plain_step(route, {name, header->second}));
  });
}

std::optional<std::string> ordering_key(Order order, const Event& event) {
  switch (order) {
    case Order::none:
      return std::nullopt;
    case Order::global:
      return std::string(global_ordering_key);
    case Order::aggregate:
      if (!event.aggregate) return std::nullopt;
      return aggregate_key(*event.aggregate);
  }
  return std::nullopt;
}

}  // namespace postrider
