// Carries out a step of a transfer.
#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "core/jobs/job_route.hpp"
#include "core/relay/relay_items.hpp"
#include "runtime/routes/route_places.hpp"
#include "store/common/durations_codec.hpp"
#include "store/common/hooks_codec.hpp"
#include "values/owed_deliveries.hpp"

namespace postrider::runtime {
namespace {

SqlParameters owed_job_columns(const NewDelivery& row, const NewJob& job, Timestamp due,
                               Timestamp now) {
  const auto& policy = job.policy;
  const auto if_set = [](const std::string& text) {
    return text.empty() ? SqlValue() : SqlValue(text);
  };
  return {{":id", row.id.value().to_string()},
          {":seq", row.event_seq.value()},
          {":route", row.route},
          {":status", std::string(to_string(row.status))},
          {":available_at", due},
          {":finished_at", row.status == DeliveryStatus::failed ? SqlValue(now) : SqlValue()},
          {":failure_code", row.failure_code},
          {":failure_detail", row.failure_detail},
          {":on_failed", std::string(to_string(row.on_failed))},
          {":retry_delays", store::encode_durations(row.retry_delays)},
          {":timeout_ms", std::int64_t{row.timeout.count()}},
          {":transport", std::string(to_string(job.transport))},
          {":expires_at", value_or_null(job.expires_at)},
          {":job", policy.job},
          {":queue", policy.queue},
          {":priority", std::int64_t{policy.priority}},
          {":timeout_limit_ms", std::int64_t{policy.timeout_limit.count()}},
          {":on_worker_death", std::string(to_string(policy.on_worker_death))},
          {":max_deaths", std::int64_t{policy.max_deaths}},
          {":serial_key", if_set(policy.serial_key)},
          {":serial_limit",
           policy.serial_key.empty() ? SqlValue() : SqlValue(std::int64_t{policy.serial_limit})},
          {":unique_key", if_set(policy.unique_key)},
          {":fairness_key", if_set(policy.fairness_key)},
          {":hooks", value_or_null(store::encode_hooks(policy.hooks))}};
}

SqlParameters unrouted_columns(const NewDelivery& row) {
  return {{":id", row.id.value().to_string()},
          {":seq", row.event_seq.value()},
          {":route", row.route},
          {":ordering_key", value_or_null(row.ordering_key)},
          {":retry_delays", store::encode_durations(row.retry_delays)},
          {":timeout_ms", std::int64_t{row.timeout.count()}},
          {":failure_code", row.failure_code},
          {":failure_detail", row.failure_detail}};
}

Result<void> add_rows_of_moves(Tables& tables, const core::TransferStep& step) {
  std::optional<core::JobRoute> jobs;
  if (step.job_route) jobs.emplace(*step.job_route);
  const auto random = system_random();
  IdGenerator ids(system_clock(), *random);
  const auto now = POSTRIDER_TRY(tables.now());
  for (const auto& move : step.moves) {
    const auto& event = move.waiting.event;
    if (event && jobs && move.to.empty()) {
      auto row = jobs->delivery_of(*event, DeliveryId(ids.next()));
      if (!move.waiting.malformed.empty())
        core::fail(row, job_code::undecodable, move.waiting.malformed);
      POSTRIDER_TRY(add_job_of_event(tables, row, *event, now));
    } else if (move.fails) {
      core::RelayEntry entry;
      entry.event = event;
      const auto row = core::unrouted_dead_letter(entry, DeliveryId(ids.next()));
      POSTRIDER_TRY(tables.execute_queued("places_add_dead_letter", unrouted_columns(row)));
    }
  }
  return {};
}

Result<void> move_owed_events(Tables& tables, const core::TransferStep& step) {
  std::map<std::pair<std::string, std::int64_t>, std::pair<std::int64_t, Timestamp>> added;
  std::map<std::int64_t, std::uint64_t> cleared;
  for (const auto& move : step.moves) {
    const auto offset = move.waiting.seq % seqs_per_owed_row;
    const auto first_seq = move.waiting.seq - offset;
    const auto bit = std::uint64_t{1} << static_cast<unsigned>(offset);
    if (move.leaves) cleared[first_seq] += bit;
    if (!move.waiting.event) continue;
    for (const auto& place : move.to) {
      auto& [bits, newest_at] = added[{place, first_seq}];
      bits += static_cast<std::int64_t>(bit);
      newest_at = std::max(newest_at, move.waiting.event->created_at);
    }
  }
  for (const auto& [key, row] : added) {
    const SqlParameters columns{{":route", key.first},
                                {":first_seq", key.second},
                                {":bits", row.first},
                                {":newest_at", row.second}};
    POSTRIDER_TRY(tables.execute_queued("places_owe", columns));
  }
  constexpr auto all_bits = (std::uint64_t{1} << static_cast<unsigned>(seqs_per_owed_row)) - 1;
  for (const auto& [first_seq, bits] : cleared) {
    const SqlParameter name{":route", step.from};
    const SqlParameter row{":first_seq", first_seq};
    const SqlParameter kept{":kept", static_cast<std::int64_t>(all_bits - bits)};
    POSTRIDER_TRY(tables.execute_queued("places_clear", {name, row, kept}));
    POSTRIDER_TRY(tables.execute_queued("places_delete_empty", {name, row}));
  }
  return {};
}

// An event that both names have a delivery for keeps that of the new name.
Result<void> move_deliveries(Tables& tables, const core::TransferStep& step) {
  std::vector<SqlParameters> targets;
  targets.reserve(step.moves.size());
  for (const auto& move : step.moves) {
    const SqlParameter seq{":seq", move.waiting.seq};
    if (move.to.empty()) {
      POSTRIDER_TRY(tables.execute_queued("places_exclude_job", {seq, {":route", step.from}}));
    } else {
      targets.push_back({seq, {":route", move.to.front()}});
    }
  }
  if (targets.empty()) return {};
  const auto found =
      POSTRIDER_TRY(tables.run_each("places_has_delivery", targets, {SqlType::integer}));
  for (std::size_t i = 0; i < targets.size(); ++i) {
    const SqlParameter former{":former", step.from};
    if (found.at(i).rows.empty()) {
      targets[i].push_back(former);
      POSTRIDER_TRY(tables.execute_queued("places_move_delivery", targets[i]));
    } else {
      POSTRIDER_TRY(tables.execute_queued("places_delete_delivery", {targets[i].front(), former}));
    }
  }
  return {};
}

}  // namespace

Result<void> add_job_of_event(Tables& tables, const NewDelivery& row, const Event& event,
                              Timestamp now) {
  const auto due = std::max(now, event.available_at.value_or(now));
  return tables.execute_queued("places_add_job", owed_job_columns(row, row.job.value(), due, now));
}

Result<void> move_waiting_events(Tables& tables, const core::TransferStep& step) {
  if (step.moves.empty()) return {};
  if (step.moves_deliveries && step.job_route) return move_subscriber_jobs(tables, step);
  if (step.moves_deliveries) return move_deliveries(tables, step);
  POSTRIDER_TRY(add_rows_of_moves(tables, step));
  return move_owed_events(tables, step);
}

}  // namespace postrider::runtime
