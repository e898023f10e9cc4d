#include "features/housekeeping/registrations.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <sstream>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/digest.hpp"
#include "features/common/statements.hpp"

namespace postrider::housekeeping {
namespace {

using maintenance::nullable;
using maintenance::text_of;

/// In the order of `core::ProcessKind`.
constexpr std::array<std::string_view, 4> process_names{"relay", "relay_without_routes", "worker",
                                                        "receiver"};

SqlValue period_value(const std::optional<milliseconds>& period) {
  if (!period) return {};
  return std::int64_t{period->count()};
}

std::vector<SqlParameter> settings_parameters(const core::Registration& own) {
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

StoredRegistration registration_in(const SqlRow& row) {
  core::Registration settings;
  // A kind from a later version is treated like a worker, so its periods are still respected.
  const auto* const name = std::ranges::find(process_names, text_of(row[1]));
  if (name != process_names.end())
    settings.kind = static_cast<core::ProcessKind>(name - process_names.begin());
  settings.name = text_of(row[2]);
  settings.dead_after = milliseconds(std::get<std::int64_t>(row[3]));
  for (std::size_t index = 0; index < settings.periods.size(); ++index) {
    if (const auto period = nullable<std::int64_t>(row[4 + index]))
      settings.periods.at(index) = milliseconds(*period);
  }
  settings.archives = std::get<std::int64_t>(row[8]) != 0;
  std::istringstream hashes(text_of(row[9]));
  for (std::string hash; hashes >> hash;)
    settings.schedules.insert(hash);
  settings.live_until = std::get<Timestamp>(row[10]);
  return {text_of(row[0]), std::move(settings), nullable<Timestamp>(row[11]),
          nullable<Timestamp>(row[12]), nullable<Timestamp>(row[13])};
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
  std::string text;
  for (const auto& [name, value] : settings_parameters(registration)) {
    const auto number = nullable<std::int64_t>(value);
    text += (number ? std::to_string(*number) : text_of(value)) + "\n";
  }
  return fmt::format("{:02x}", fmt::join(sha256({text}), ""));
}

Select select_in(SqlSession& session) {
  return [&session](std::string_view name,
                    std::vector<SqlType> columns) -> Result<std::vector<SqlRow>> {
    auto answer = maintenance::run(session, name, {}, std::move(columns));
    if (!answer) return answer.error();
    return std::move(answer->rows);
  };
}

Result<Leases> read_leases(const Select& select) {
  using enum SqlType;
  const auto rows = select("housekeeping_state", {time, integer, integer, integer});
  if (!rows) return rows.error();
  const auto& row = rows->at(0);
  const auto any = [&](std::size_t column) { return std::get<std::int64_t>(row[column]) > 0; };
  return Leases{{std::get<Timestamp>(row[0]), any(1), any(2)}, any(3)};
}

Result<std::vector<StoredRegistration>> read_registrations(const Select& select) {
  using enum SqlType;
  const auto rows =
      select("housekeeping_list", {text, text, text, integer, integer, integer, integer, integer,
                                   integer, text, time, time, time, time});
  if (!rows) return rows.error();
  std::vector<StoredRegistration> stored;
  for (const auto& row : *rows)
    stored.push_back(registration_in(row));
  return stored;
}

Result<std::vector<core::Registration>> renew_registration(SqlSession& session,
                                                           const core::Registration& own,
                                                           Timestamp now, Timestamp until) {
  auto parameters = settings_parameters(own);
  parameters.push_back({":id", id_of(own)});
  parameters.push_back({":until", until});
  const auto renewed = maintenance::run(session, "housekeeping_register", std::move(parameters));
  if (!renewed) return renewed.error();
  auto stored = read_registrations(select_in(session));
  if (!stored) return stored.error();
  std::vector<core::Registration> left;
  for (auto& other : *stored) {
    if (core::supersedes(own, other.settings, now)) {
      const auto deleted =
          maintenance::run(session, "housekeeping_forget", {{":id", other.id}, {":now", now}});
      if (!deleted) return deleted.error();
      if (deleted->affected > 0) continue;
    }
    left.push_back(std::move(other.settings));
  }
  return left;
}

}  // namespace postrider::housekeeping
