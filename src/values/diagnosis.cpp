#include <postrider/diagnosis.hpp>

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "values/seconds_text.hpp"

namespace postrider {
namespace {

/// Older than this, an event waits for more than a busy relay.
constexpr milliseconds old_event = std::chrono::minutes(5);
/// Older than this, an event waits for more than the next pass of a relay that is run by cron.
constexpr milliseconds unattended_event = std::chrono::minutes(1);
/// The longest lease that can be configured: what reaches further was made by another clock.
constexpr milliseconds longest_lease = std::chrono::minutes(10);
/// One death is an accident.
constexpr int suspicious_crashes = 2;

std::int64_t held_in(const Status& status) {
  std::int64_t held = 0;
  for (const auto& counts : status.routes)
    held += counts.held;
  return held;
}

void add_held(const Status& status, std::vector<Finding>& findings) {
  const auto held = held_in(status);
  if (held == 0) return;
  findings.push_back(
      {"events_held", FindingSeverity::warning, "outbox_events",
       fmt::format("{} events are held: no subscriber and no route matches them.", held),
       "They wait until one does.",
       "See `postrider events --state held`. Add a subscriber or a route, or run `postrider events "
       "discard`."});
}

void add_dead(const std::vector<DeadLetter>& letters, std::vector<Finding>& findings) {
  std::set<std::pair<std::string, std::string>> halted;
  for (const auto& letter : letters) {
    const auto& delivery = letter.delivery;
    if (delivery.on_failed == OnFailed::halt && delivery.ordering_key) {
      halted.emplace(delivery.route, *delivery.ordering_key);
    }
  }
  if (!halted.empty()) {
    const auto& [route, key] = *halted.begin();
    findings.push_back(
        {"aggregates_halted", FindingSeverity::warning, fmt::format("{} on route {}", key, route),
         fmt::format("dead letters block {} aggregates, including this one.", halted.size()),
         "Later events of these aggregates wait on that route.",
         "See `postrider dead list`, then retry or discard."});
  } else if (!letters.empty()) {
    const auto& route = letters.front().delivery.route;
    findings.push_back(
        {"dead_letters", FindingSeverity::note, route == enqueue_route ? "jobs" : "route " + route,
         fmt::format("there are {} dead letters in all, which block no other events.",
                     letters.size()),
         "They have not been delivered, and are not retried automatically.",
         "See `postrider dead list`, then retry or discard."});
  }
}

void add_paused(const Status& status, std::vector<Finding>& findings) {
  for (const auto& route : status.paused_routes) {
    findings.push_back({"route_paused", FindingSeverity::warning, "route " + route,
                        "the route was paused by an operator or stopped by a dead letter.",
                        "Its events wait, and it does not resume automatically.",
                        fmt::format("postrider route resume {}", route)});
  }
}

void add_unrouted(const Status& status, bool owned, std::vector<Finding>& findings) {
  const auto& age = status.events.oldest_unrouted_age;
  const auto waiting = status.events.unrouted - held_in(status);
  if (!age || waiting <= 0) return;
  if (!owned && *age > unattended_event) {
    findings.push_back({"no_relay", FindingSeverity::warning, "outbox_events",
                        fmt::format("{} events wait, the oldest for {}, and no process reads "
                                    "them.",
                                    waiting, seconds_text(*age)),
                        "They are not being delivered.", "Start `postrider relay --loop`."});
  } else if (owned && *age > old_event) {
    findings.push_back(
        {"events_old", FindingSeverity::warning, "outbox_events",
         fmt::format("the oldest unrouted event has been waiting for {}.", seconds_text(*age)),
         "A relay or a worker reads the events, but has not reached it.",
         "Check its log for paused routes and database errors."});
  }
}

void add_leases(const Status& status, bool owned, std::vector<Finding>& findings) {
  std::int64_t lapsed = 0;
  std::int64_t free = 0;
  milliseconds longest{0};
  for (const auto& partition : status.partitions) {
    if (partition.lapsed) {
      ++lapsed;
      longest = std::max(longest, *partition.lapsed);
    } else if (!partition.remaining) {
      ++free;
    }
    if (partition.remaining && *partition.remaining > longest_lease) {
      findings.push_back(
          {"lease_far_ahead", FindingSeverity::error, partition.owner,
           fmt::format("the lease of partition {} still runs for {}.", partition.partition.value(),
                       seconds_text(*partition.remaining)),
           "No lease is that long, so the database's clock has gone back. No other relay can take "
           "over the partition until the lease expires.",
           "Correct the clock of the database's host; then restart the lease's owner."});
    }
  }
  if (lapsed > 0) {
    findings.push_back(
        {"lease_lapsed", FindingSeverity::warning, "outbox_partitions",
         fmt::format("the leases of {} partitions expired up to {} ago, and were neither released "
                     "nor taken over.",
                     lapsed, seconds_text(longest)),
         "Their relay crashed or cannot reach the database, and there is no standby relay.",
         "Start a relay, and check the end of the previous relay's log."});
  }
  if (owned && free > 0) {
    findings.push_back(
        {"partitions_without_owner", FindingSeverity::warning, "outbox_partitions",
         fmt::format("{} partitions have no owner, although others do.", free),
         "Events of these partitions wait.",
         "An owner acquires them when it next renews its leases; if this persists, restart it."});
  }
}

void add_crashes(const Status& status, std::vector<Finding>& findings) {
  const auto worst = std::max_element(
      status.partitions.begin(), status.partitions.end(),
      [](const auto& a, const auto& b) { return a.suspicion.crashes < b.suspicion.crashes; });
  if (worst == status.partitions.end() || worst->suspicion.crashes < suspicious_crashes) return;
  const auto& probe = worst->suspicion.probe_seq;
  findings.push_back(
      {"relays_crash", FindingSeverity::warning,
       fmt::format("partition {}", worst->partition.value()),
       fmt::format(
           "{} owners of the partition have crashed in a row{}.", worst->suspicion.crashes,
           probe ? fmt::format(", the last one while sending event {}", probe->value()) : ""),
       "An event may be crashing the relay that sends it. Events are sent one at a time until it "
       "is found.",
       "See the end of the log of the last owner, which is a relay or a worker with subscribers, "
       "and `postrider events` around that seq."});
}

}  // namespace

std::string_view to_string(FindingSeverity severity) noexcept {
  switch (severity) {
    case FindingSeverity::note:
      return "note";
    case FindingSeverity::warning:
      return "warning";
    case FindingSeverity::error:
      return "error";
  }
  return "unknown";
}

std::vector<Finding> diagnose_work(const Status& status, const std::vector<DeadLetter>& letters) {
  std::vector<Finding> findings;
  const bool owned = std::any_of(status.partitions.begin(), status.partitions.end(),
                                 [](const auto& partition) { return !partition.owner.empty(); });
  add_held(status, findings);
  add_dead(letters, findings);
  add_paused(status, findings);
  add_unrouted(status, owned, findings);
  add_leases(status, owned, findings);
  add_crashes(status, findings);
  return findings;
}

}  // namespace postrider
