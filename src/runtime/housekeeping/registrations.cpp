#include "runtime/housekeeping/registrations.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <sstream>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/digest.hpp"
#include "store/common/step_record.hpp"

namespace postrider::housekeeping {
namespace {

/// In the order of `core::ProcessKind`.
constexpr std::array<std::string_view, 4> process_names{"relay", "relay_without_routes", "worker",
                                                        "receiver"};

SqlValue period_value(const std::optional<milliseconds>& period) {
  if (!period) return {};
  return std::int64_t{period->count()};
}

SqlParameters settings_parameters(const core::Registration& own) {
  return {{":process", std::string(process_names.at(static_cast<std::size_t>(own.kind)))},
          {":name", own.name},
          {":dead_after_ms", std::int64_t{own.dead_after.count()}},
          {":events_ms", period_value(own.periods[0])},
          {":keys_ms", period_value(own.periods[1])},
          {":receipts_ms", period_value(own.periods[2])},
          {":workers_ms", period_value(own.periods[3])},
          {":archives", std::int64_t{own.archives ? 1 : 0}},
          {":schedules", fmt::format("{}", fmt::join(own.schedules, " "))}};
}

struct RegistrationRow {
  StoredRegistration stored;
  std::string process;
  std::string schedules;
};

auto registration_columns(RegistrationRow& row) {
  auto& own = row.stored.settings;
  return std::tie(row.stored.id, row.process, own.name, own.dead_after, own.periods[0],
                  own.periods[1], own.periods[2], own.periods[3], own.archives, row.schedules,
                  own.live_until, row.stored.recovers_until, row.stored.fires_until,
                  row.stored.purges_until);
}

}  // namespace

core::Registration registration_of(const config::Loaded& loaded, core::ProcessKind kind) {
  const auto& settings = loaded.settings;
  core::Registration own{kind};
  if (kind == core::ProcessKind::receiver) own.name = settings.receive.consumer;
  if (kind == core::ProcessKind::worker) {
    std::set<std::string> queues;
    for (const auto& share : settings.worker.queues)
      queues.insert(share.queue);
    if (!settings.worker_source.queue.empty()) queues.insert(settings.worker_source.queue);
    own.name = fmt::format("{}", fmt::join(queues, ","));
  }
  own.dead_after = settings.worker.dead_after;
  for (std::size_t index = 0; index < all_kept.size(); ++index) {
    const auto kept = all_kept.at(index);
    const auto* const key = config::find_key("retention", to_string(kept));
    const bool has_horizon = kept == Kept::receipts && settings.redelivery_horizon.count() > 0;
    if (has_horizon || config::find_value(loaded, *key, -1) != nullptr)
      own.periods.at(index) = settings.relay.retention.of(kept);
  }
  own.archives = !settings.archive_file.empty();
  for (const auto& each : settings.schedules)
    own.schedules.insert(definition_hash(each.schedule));
  return own;
}

std::string id_of(const core::Registration& registration) {
  auto text = std::to_string(store::own_version_number()) + '\n';
  for (const auto& [name, value] : settings_parameters(registration)) {
    if (const auto* const number = std::get_if<std::int64_t>(&value))
      text += std::to_string(*number);
    if (const auto* const word = std::get_if<std::string>(&value)) text += *word;
    text += '\n';
  }
  return fmt::format("{:02x}", fmt::join(sha256({text}), ""));
}

Result<core::HousekeepingState> read_leases(Tables& tables) {
  const auto rows = POSTRIDER_TRY(tables.select<Timestamp, bool>("housekeeping_state"));
  const auto [now, is_leased] = rows.at(0);
  return core::HousekeepingState{now, is_leased};
}

Result<std::vector<StoredRegistration>> read_registrations(Tables& tables) {
  auto rows = POSTRIDER_TRY(tables.select(
      "housekeeping_list", {{":version", store::own_version_number()}}, registration_columns));
  std::vector<StoredRegistration> stored;
  for (auto& row : rows) {
    auto& settings = stored.emplace_back(std::move(row.stored)).settings;
    // A kind from a later version is treated like a worker, so its periods are still respected.
    const auto* const name = std::ranges::find(process_names, row.process);
    if (name != process_names.end())
      settings.kind = static_cast<core::ProcessKind>(name - process_names.begin());
    std::istringstream hashes(row.schedules);
    for (std::string hash; hashes >> hash;)
      settings.schedules.insert(hash);
  }
  return stored;
}

Result<std::vector<StoredRegistration>> renew_registration(Tables& tables,
                                                           const core::Registration& own,
                                                           Timestamp now, Timestamp until) {
  auto parameters = settings_parameters(own);
  parameters.push_back({":id", id_of(own)});
  parameters.push_back({":version", store::own_version_number()});
  parameters.push_back({":until", until});
  POSTRIDER_TRY(tables.execute("housekeeping_register", std::move(parameters)));
  auto stored = POSTRIDER_TRY(read_registrations(tables));
  std::vector<StoredRegistration> left;
  for (auto& other : stored) {
    if (core::supersedes(own, other.settings, now)) {
      const auto deleted =
          POSTRIDER_TRY(tables.execute("housekeeping_forget", {{":id", other.id}, {":now", now}}));
      if (deleted > 0) continue;
    }
    left.push_back(std::move(other));
  }
  return left;
}

}  // namespace postrider::housekeeping
