#include "tables/job_schedule.hpp"

#include <algorithm>
#include <limits>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <postrider/schedule.hpp>

#include "base/timestamp_text.hpp"
#include "base/try.hpp"
#include "base/utf8.hpp"
#include "values/job_check.hpp"
#include "values/job_hooks.hpp"

namespace postrider::tables {
namespace {

Error schedule_fault(std::string message) {
  return {ErrorCode::invalid_argument, Disposition::reject, std::move(message), "schedule", ""};
}

/// Reads the fields of a JSON object into variables, which keep their values if a field is absent
/// or null. It remembers the first fault.
class ScheduleFields {
 public:
  /// `what` names the object in messages. Ownership: borrows `object`.
  ScheduleFields(const nlohmann::json& object, std::string_view what) : object_(object) {
    if (!object.is_object()) fault_ = fmt::format("{} must be a JSON object.", what);
  }

  [[nodiscard]] const nlohmann::json* find(std::string_view name) {
    const auto found = object_.find(*known_.emplace(name).first);
    return found == object_.end() || found->is_null() ? nullptr : &*found;
  }

  template <class Value>
  void read(std::string_view name, Value& value) {
    if (const auto* field = find(name); field != nullptr && !convert(*field, value))
      refuse(fmt::format("{} has the wrong type or is out of range.", name));
  }

  /// Call it last, because it refuses the fields that have not been read.
  [[nodiscard]] Result<void> finish(std::string_view owner = "a schedule") {
    if (!fault_.empty()) return schedule_fault(fault_);
    for (const auto& field : object_.items()) {
      if (!known_.contains(field.key()) && !field.value().is_null())
        return schedule_fault(fmt::format("{} has no {}.", owner, clean_text(field.key(), 64)));
    }
    return {};
  }

  void refuse(std::string fault) {
    if (fault_.empty()) fault_ = std::move(fault);
  }

 private:
  static bool convert(const nlohmann::json& field, std::string& value) {
    if (field.is_string()) value = field.get<std::string>();
    return field.is_string();
  }
  static bool convert(const nlohmann::json& field, int& value) {
    if (!field.is_number_integer() || std::abs(field.get<double>()) > 1e9) return false;
    value = field.get<int>();
    return true;
  }
  static bool convert(const nlohmann::json& field, milliseconds& value) {
    if (!field.is_number_integer() || std::abs(field.get<double>()) > 1e15) return false;
    value = milliseconds(field.get<std::int64_t>());
    return true;
  }
  static bool convert(const nlohmann::json& field, std::vector<milliseconds>& values) {
    values.clear();
    return field.is_array() && std::ranges::all_of(field, [&](const nlohmann::json& each) {
             return convert(each, values.emplace_back());
           });
  }
  static bool convert(const nlohmann::json& field, Headers& values) {
    if (!field.is_object()) return false;
    for (const auto& each : field.items()) {
      if (!convert(each.value(), values[each.key()])) return false;
    }
    return true;
  }

  const nlohmann::json& object_;
  std::set<std::string> known_;
  std::string fault_;
};

Result<void> read_hooks(const nlohmann::json& object, JobHooks& hooks) {
  ScheduleFields fields(object, "hooks");
  for (const auto& [name, member] : hook_members)
    fields.read(name, hooks.*member);
  return fields.finish();
}

Result<void> check_definition(const JobSchedule& schedule) {
  std::vector<std::string> faults;
  check_job_name(faults, schedule.name);
  if (!faults.empty())
    return schedule_fault("its name must have 1 to 255 of a-z, A-Z, 0-9, '_', '-', '.' and ':'.");
  if (std::max(schedule.options.size(), schedule.payload.size()) > JobSchedule::max_text_bytes)
    return schedule_fault("its payload or its options exceed 64 KiB.");
  if (!nlohmann::json::accept(schedule.payload)) return schedule_fault("its payload is not JSON.");
  Schedule times;
  times.name = times.type = "any";
  times.cron = schedule.cron;
  times.time_zone = schedule.time_zone;
  faults = validate(times);
  if (!faults.empty()) return schedule_fault(faults.front());
  return {};
}

Result<void> read_declared(const nlohmann::json& object, JobSchedule& schedule) {
  ScheduleFields fields(object, "it");
  fields.read("name", schedule.name);
  schedule.job = schedule.name;
  fields.read("cron", schedule.cron);
  fields.read("time_zone", schedule.time_zone);
  fields.read("job", schedule.job);
  fields.read("queue", schedule.queue);
  fields.read("payload", schedule.payload);
  if (const auto* options = fields.find("options")) schedule.options = options->dump();
  if (!object.is_object()) return fields.finish();  // The protocol ignores unknown fields.
  for (const auto& field : object.items())
    static_cast<void>(fields.find(field.key()));
  POSTRIDER_TRY(fields.finish());
  POSTRIDER_TRY(job_of(schedule, Timestamp()));
  return {};
}

Error unusable_declaration(std::string message) {
  return {ErrorCode::config_invalid, Disposition::stop, std::move(message), "schedule", ""};
}

}  // namespace

Result<void> read_job_options(const std::string& text, std::string_view owner,
                              EnqueueRequest& request) {
  const auto object = nlohmann::json::parse(text, nullptr, false);
  ScheduleFields fields(object, "options");
  auto& policy = request.policy;
  fields.read("priority", policy.priority);
  fields.read("retry_delays", request.retry_delays);
  request.timeout = JobPolicy::default_timeout;
  fields.read("timeout_ms", request.timeout);
  policy.timeout_limit = std::max(policy.timeout_limit, request.timeout);
  fields.read("timeout_limit_ms", policy.timeout_limit);
  std::string on_worker_death = "retry";
  fields.read("on_worker_death", on_worker_death);
  const auto known = parse_on_worker_death(on_worker_death);
  if (!known) fields.refuse("on_worker_death must be retry or fail.");
  policy.on_worker_death = known.value_or(OnWorkerDeath::retry);
  if (known == OnWorkerDeath::fail) policy.max_deaths = 0;
  fields.read("max_deaths", policy.max_deaths);
  fields.read("serial_key", policy.serial_key);
  fields.read("serial_limit", policy.serial_limit);
  std::string on_failed;
  fields.read("on_failed", on_failed);
  request.on_failed = parse_on_failed(on_failed);
  if (!on_failed.empty() && !request.on_failed) fields.refuse("on_failed must be halt or skip.");
  fields.read("unique_key", policy.unique_key);
  fields.read("fairness_key", policy.fairness_key);
  fields.read("expires_after_ms", policy.expires_after);
  fields.read("headers", request.event.headers);
  if (const auto* hooks = fields.find("hooks")) POSTRIDER_TRY(read_hooks(*hooks, policy.hooks));
  return fields.finish(owner);
}

Result<EnqueueRequest> job_of(const JobSchedule& schedule, Timestamp slot) {
  POSTRIDER_TRY(check_definition(schedule));
  EnqueueRequest request;
  POSTRIDER_TRY(read_job_options(schedule.options, "a schedule", request));
  // One failed run must not stop all later ones.
  request.on_failed = request.on_failed.value_or(OnFailed::skip);
  request.policy.job = schedule.job;
  request.policy.queue = schedule.queue;
  request.event.type = schedule.job;
  request.event.payload = schedule.payload;
  request.event.headers[std::string(schedule_header)] = schedule.name;
  request.event.headers[std::string(slot_header)] = timestamp_text(slot);
  POSTRIDER_TRY(check(request));
  return request;
}

Result<std::vector<JobSchedule>> parse_declared_schedules(std::string_view json) {
  std::vector<JobSchedule> schedules;
  if (json.empty()) return schedules;
  const auto list = nlohmann::json::parse(json, nullptr, false);
  if (!list.is_array() || list.size() > Schedule::most) {
    return unusable_declaration(fmt::format(
        "the handler's schedules must be an array of at most {} objects.", Schedule::most));
  }
  for (const auto& object : list) {
    auto& schedule = schedules.emplace_back();
    if (const auto read = read_declared(object, schedule); !read) {
      return unusable_declaration(fmt::format("the handler's schedule '{}' cannot be used: {}",
                                              clean_text(schedule.name, 255),
                                              clean_text(read.error().message, 1000)));
    }
  }
  std::ranges::sort(schedules, {}, &JobSchedule::name);
  const auto twice = std::ranges::adjacent_find(schedules, {}, &JobSchedule::name);
  if (twice == schedules.end()) return schedules;
  return unusable_declaration(
      fmt::format("the handler declares the schedule '{}' twice. Rename one.", twice->name));
}

}  // namespace postrider::tables
