#include "runtime/subscribers/declarations.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/try.hpp"
#include "base/utf8.hpp"
#include "config/warnings.hpp"
#include "runtime/session/session.hpp"
#include "tables/job_schedule.hpp"
#include "values/job_check.hpp"
#include "values/subscriber.hpp"

namespace postrider::runtime {
namespace {

/// Each process has a row for each of them, which all relays read.
constexpr std::size_t max_subscribers = 200;
constexpr int max_declaration_depth = 8;

Error unusable_subscriber(const std::string& job, std::string_view fault) {
  return config_error(fmt::format("the subscriber '{}' cannot be used: {}", clean_text(job, 255),
                                  clean_text(fault, 1000)));
}

Result<std::string> unused_route_name(const Declarations& declared, const std::string& job) {
  std::vector<std::string> faults;
  check_job_name(faults, job);
  if (!faults.empty()) return unusable_subscriber(job, faults.front());
  auto name = subscriber_route_name(job);
  const auto has_it = [&](const Route& each) {
    return each.name == name || each.renamed_from == name;
  };
  if (std::ranges::count(declared.retired, name) == 0 &&
      std::ranges::none_of(declared.subscribers, has_it))
    return name;
  return unusable_subscriber(
      job, "its name appears twice among the current, former and retired names. Remove one.");
}

/// Throws if the field has another type.
template <class Value>
Value declared_field(const nlohmann::json& object, const char* name, Value fallback) {
  const auto found = object.find(name);
  if (found != object.end() && !found->is_null()) fallback = found->get<Value>();
  return fallback;
}

Result<void> read_subscriber(const nlohmann::json& object, Declarations& declared) {
  EnqueueRequest job;
  object.at("job").get_to(job.policy.job);
  job.policy.queue = declared_field<std::string>(object, "queue", "default");
  const auto options = declared_field(object, "options", nlohmann::json::object());
  if (const auto read = tables::read_job_options(options.dump(), "a subscriber", job); !read)
    return unusable_subscriber(job.policy.job, read.error().message);
  const auto word = declared_field<std::string>(object, "on_failed", "");
  const auto on_failed = word.empty() ? job.on_failed : parse_on_failed(word);
  if (!word.empty() && !on_failed)
    return unusable_subscriber(job.policy.job, "on_failed must be skip or halt.");
  return declared.subscribe(job, {object.at("on").get<std::vector<std::string>>(),
                                  declared_field(object, "ordered", true),
                                  declared_field<std::string>(object, "renamed_from", ""),
                                  on_failed, declared_field(object, "from_beginning", false)});
}

Result<Declarations> read_declarations(nlohmann::json hello) {
  using Names = std::vector<std::string>;
  Declarations declared;
  for (const auto& each : hello["subscribers"])
    POSTRIDER_TRY(read_subscriber(each, declared));
  for (const auto& job : declared_field(hello, "retired", Names()))
    POSTRIDER_TRY(declared.retire(job));
  for (const auto& each : hello["definitions"].items()) {
    auto& job = declared.definitions[each.key()];
    if (const auto read = tables::read_job_options(each.value().dump(), "it", job); !read) {
      return config_error(fmt::format("the definition of the job '{}' cannot be used: {}",
                                      clean_text(each.key(), 255), read.error().message));
    }
  }
  if (!hello["jobs"].is_null()) declared.jobs = hello["jobs"].get<Names>();
  declared.messages = declared_field(hello, "messages", Names());
  if (hello["unrouted"].is_null()) return declared;
  declared.unrouted = parse_unrouted(hello["unrouted"].get<std::string>());
  if (!declared.unrouted) return config_error("unrouted must be hold, discard or fail.");
  return declared;
}

}  // namespace

Result<void> Declarations::subscribe(const EnqueueRequest& job, Subscription subscription) {
  auto [events, is_ordered, renamed_from, on_failed, wants_history] = std::move(subscription);
  const auto& policy = job.policy;
  const auto order = is_ordered ? Order::aggregate : Order::none;
  if (std::ranges::count(retired, subscriber_route_name(policy.job)) > 0) {
    finishing.push_back(
        job_route(subscriber_route_name(policy.job), std::move(events), policy, order));
    return {};
  }
  const auto name = POSTRIDER_TRY(unused_route_name(*this, policy.job));
  if (subscribers.size() == max_subscribers) {
    return unusable_subscriber(
        policy.job,
        fmt::format("a worker can have {}. Move some to another worker.", max_subscribers));
  }
  std::ranges::sort(events);
  events.erase(std::unique(events.begin(), events.end()), events.end());
  auto route = job_route(name, std::move(events), policy, order);
  route.retry_delays = job.retry_delays;
  route.timeout = job.timeout;
  route.on_failed = on_failed.value_or(route.on_failed);
  if (!renamed_from.empty())
    route.renamed_from = POSTRIDER_TRY(unused_route_name(*this, renamed_from));
  if (const auto faults = validate(route); !faults.empty())
    return unusable_subscriber(policy.job, faults.front());
  for (const auto& pattern : route.events) {
    const auto misspelt = config::check_pattern_spelling(name, pattern);
    if (misspelt && misspelt->severity == FindingSeverity::error)
      return unusable_subscriber(policy.job, misspelt->what + " " + misspelt->fix);
  }
  if (wants_history) from_beginning.push_back(name);
  subscribers.push_back(std::move(route));
  definitions.insert_or_assign(policy.job, job);
  return {};
}

// The subscriber may stay in the code, with its queue and its types, until its jobs are done.
Result<void> Declarations::retire(const std::string& job) {
  const auto name = subscriber_route_name(job);
  std::erase(retired, name);
  if (const auto own = std::ranges::find(subscribers, name, &Route::name);
      own != subscribers.end()) {
    finishing.push_back(std::move(*own));
    subscribers.erase(own);
  }
  retired.push_back(POSTRIDER_TRY(unused_route_name(*this, job)));
  return {};
}

Result<Declarations> parse_declarations(std::string_view json) {
  if (json.empty()) return Declarations();
  const auto is_shallow = [](int depth, auto /*event*/, const auto& /*value*/) {
    return depth <= max_declaration_depth;
  };
  try {
    return read_declarations(nlohmann::json::parse(json, is_shallow));
  } catch (const nlohmann::json::exception&) {
    return config_error(
        "the declared handlers cannot be read. Write them as in "
        R"({"subscribers":[{"job":"invoice","on":["order.placed"]}],"retired":["mail"]}.)");
  }
}

}  // namespace postrider::runtime
