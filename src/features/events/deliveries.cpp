#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/given.hpp"
#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "features/common/route_lookup.hpp"
#include "features/common/saga_work.hpp"
#include "features/common/time_window.hpp"
#include "features/events/commands.hpp"
#include "features/events/delivery_view.hpp"
#include "features/events/held_events.hpp"
#include "features/events/incident_view.hpp"
#include "features/events/inspection.hpp"
#include "runtime/routes/health_report.hpp"
#include "values/owed_deliveries.hpp"

namespace postrider::cli {
namespace {

Result<DeliveryFilter> filter_of(const DeliveriesOptions& options) {
  DeliveryFilter filter;
  filter.route = if_given(options.route);
  if (!options.status.empty()) filter.status = parse_delivery_status(options.status);
  filter.due = options.due;
  filter.history = options.history;
  filter.hide_jobs = options.hide_jobs;
  filter.limit = static_cast<std::size_t>(options.limit);
  if (!options.aggregate.empty()) filter.aggregate = POSTRIDER_TRY(aggregate_of(options.aggregate));
  if (!options.event.empty()) {
    const auto id = POSTRIDER_TRY(id_of(options.event, "an event"));
    filter.event = EventId(id);
  }
  if (!options.after.empty()) {
    const auto id = POSTRIDER_TRY(id_of(options.after, "a delivery"));
    filter.after = DeliveryId(id);
  }
  return filter;
}

std::string page_json(const DeliveryPage& page) {
  nlohmann::ordered_json json;
  json["deliveries"] = rows_json(page.deliveries, delivery_fields);
  json["next"] = page.next ? nlohmann::ordered_json(page.next->value().to_string())
                           : nlohmann::ordered_json(nullptr);
  return printed(json);
}

enum class PendingChange : std::uint8_t {
  discard,   ///< gives it up, so that later events of its aggregate can go
  make_due,  ///< ends the wait for its next attempt
};

Error change_refused(std::string message, ErrorCode code = ErrorCode::invalid_argument) {
  return {code, Disposition::reject, std::move(message), "inspect", ""};
}

Result<void> check_not_delayed(Timestamp available_at, Timestamp now) {
  if (available_at <= now) return {};
  return change_refused(
      fmt::format("the application has delayed the event until {}. Wait, or discard the delivery.",
                  inspect::time_in_words(available_at)));
}

struct OwedDelivery {
  std::string route;
  std::int64_t seq = 0;
  Timestamp available_at;
};

Result<std::optional<OwedDelivery>> find_owed_delivery(Tables& tables, const DeliveryId& id) {
  std::optional<OwedDelivery> found;
  const auto seq = seq_of_owed_delivery(id);
  if (!seq) return found;
  const auto rows = POSTRIDER_TRY(
      tables.select<std::string, Timestamp>("routes_owed_event", {{":seq", seq->value()}}));
  for (const auto& [route, available_at] : rows) {
    if (owed_delivery_id(route, *seq) == id)
      found = OwedDelivery{route, seq->value(), available_at};
  }
  return found;
}

/// Returns whether the delivery is that of a held event.
Result<bool> check_pending(Tables& tables, const std::string& id, PendingChange change,
                           Timestamp now) {
  const auto found = POSTRIDER_TRY(
      tables.select<std::string, std::string, Timestamp>("deliveries_state", {{":id", id}}));
  if (found.empty()) {
    return change_refused("there is no such delivery. `postrider deliveries` lists them.",
                          ErrorCode::not_found);
  }
  const auto& [status, kind, available_at] = found.front();
  const bool discards = change == PendingChange::discard;
  if (status == "failed") {
    const auto* const retry = kind == "job" ? "job retry" : "dead retry";
    return change_refused(fmt::format("this is a dead letter. Run `postrider {} {}`.",
                                      discards ? "dead discard" : retry, id));
  }
  if (status == "held") {
    if (discards) return true;
    return change_refused(
        "no subscriber and no route matches this event. Add one, or discard the delivery.");
  }
  if (kind == "job") {
    return change_refused(discards ? "this is a job. Use `postrider job cancel`."
                                   : "this is a job. Use `postrider job retry` after a failure, or "
                                     "`postrider job reschedule`.");
  }
  if (status != "pending") {
    return change_refused(
        fmt::format("the delivery is {}, and only a pending one can be changed.", status));
  }
  if (!discards) POSTRIDER_TRY(check_not_delayed(available_at, now));
  return false;
}

Result<void> discard_delivery(Tables& tables, const std::string& id, bool is_held, Timestamp now) {
  const auto events =
      POSTRIDER_TRY(tables.select<Seq, std::string>("deliveries_event", {{":id", id}}));
  for (const auto& [seq, type] : events) {
    if (is_held || type.ends_with(".timer")) POSTRIDER_TRY(check_no_saga_needs(tables, type, seq));
    if (is_held) return discard_held_events(tables, {HeldEvent{seq.value(), type, id}});
  }
  return tables.execute_queued("deliveries_discard_pending", {{":now", now}, {":id", id}});
}

/// Applies `change` and audits it, in one transaction. A relay notices at its next lease renewal.
Result<void> change_pending(Database& database, const DeliveryId& id, PendingChange change,
                            const Operator& who, Deadline deadline) {
  const auto id_text = id.value().to_string();
  const bool discards = change == PendingChange::discard;
  return transact(database, deadline, [&](Tables& tables) -> Result<void> {
    // With these locks, no relay can settle the delivery between the check and the change.
    POSTRIDER_TRY(tables.execute("partitions_lock"));
    const auto now = POSTRIDER_TRY(tables.now());
    const auto owed = POSTRIDER_TRY(find_owed_delivery(tables, id));
    if (owed && !discards) return check_not_delayed(owed->available_at, now);
    if (owed) POSTRIDER_TRY(store_owed_delivery(tables, id_text, owed->route, owed->seq));
    const bool is_held = POSTRIDER_TRY(check_pending(tables, id_text, change, now));
    POSTRIDER_TRY(
        discards ? discard_delivery(tables, id_text, is_held, now)
                 : tables.execute_queued("deliveries_make_due", {{":now", now}, {":id", id_text}}));
    POSTRIDER_TRY(tables.execute("partitions_bump"));
    return tables.audit(who, discards ? "delivery_discard" : "delivery_retry", id_text, "");
  });
}

CommandResult run_pending_change(PendingChange change, fmt::format_string<std::string> done,
                                 const Call<DeliveriesOptions>& options, Console& console) {
  const auto& chosen = options.flags;
  const auto id = POSTRIDER_TRY(id_of(chosen.id, "a delivery"));
  const auto session = POSTRIDER_TRY(open_session(options, console));
  const Operator who{operator_name(chosen.operator_name), chosen.reason};
  POSTRIDER_TRY(change_pending(*session.backend().database(), DeliveryId(id), change, who,
                               session.deadline()));
  console.print(
      text_or_json(chosen.json, fmt::format(done, id.to_string()), {{"id", id.to_string()}}));
  return ExitCode::ok;
}

}  // namespace

CommandResult run_deliveries(const Call<DeliveriesOptions>& options, Console& console) {
  auto filter = POSTRIDER_TRY(filter_of(options.flags));
  const auto session = POSTRIDER_TRY(open_session(options, console));
  filter.route = POSTRIDER_TRY(route_filter_of(session, filter.route));
  auto tables = tables_of(session);
  const auto window =
      POSTRIDER_TRY(time_window_of(options.flags.since, options.flags.until, tables));
  const auto operations = session.backend().operations();
  const auto page = POSTRIDER_TRY(
      page_in_window(window, &DeliveryPage::deliveries, filter, [&](const DeliveryFilter& next) {
        return operations->deliveries(next, std::nullopt, session.deadline());
      }));
  if (page.deliveries.empty() && !page.next && !filter.after && options.api_caller.empty())
    POSTRIDER_TRY(check_route_exists(session, options.flags.route));
  if (options.flags.json) {
    console.print(page_json(page));
    return ExitCode::ok;
  }
  if (!page.deliveries.empty()) console.print(deliveries_text(page.deliveries, console));
  if (page.deliveries.empty() && !page.next) console.print("No deliveries match.\n");
  if (page.next) {
    console.note(fmt::format("{}For the next page, use --after {}.\n",
                             page.deliveries.size() == filter.limit || !window.is_open()
                                 ? ""
                                 : fmt::format("{} deliveries were scanned. ", most_examined),
                             page.next->value().to_string()));
  }
  return ExitCode::ok;
}

CommandResult run_deliveries_show(const Call<DeliveriesOptions>& options, Console& console) {
  const auto id = POSTRIDER_TRY(id_of(options.flags.id, "a delivery"));
  const auto session = POSTRIDER_TRY(open_session(options, console));
  DeliveryFilter filter;
  filter.id = DeliveryId(id);
  const auto page = POSTRIDER_TRY(
      session.backend().operations()->deliveries(filter, std::nullopt, session.deadline()));
  if (page.deliveries.empty()) {
    return Failure(ExitCode::data,
                   "there is no such delivery. A delivery that succeeds at the first attempt is "
                   "not stored by default. `postrider deliveries` lists the stored ones.");
  }
  const auto& delivery = page.deliveries.front();
  const auto reasons = POSTRIDER_TRY(Inspection(session).reasons_of(delivery));
  const auto fields = delivery_fields(delivery);
  auto json = fields.json();
  json["reasons"] = reasons_json(reasons);
  console.print(options.flags.json ? printed(json)
                                   : fields.details(console) + reasons_text(reasons));
  return ExitCode::ok;
}

CommandResult run_deliveries_discard(const Call<DeliveriesOptions>& options, Console& console) {
  return run_pending_change(
      PendingChange::discard,
      "Discarded delivery {}. A relay that is sending it now may still deliver it.\n", options,
      console);
}

CommandResult run_deliveries_retry(const Call<DeliveriesOptions>& options, Console& console) {
  return run_pending_change(PendingChange::make_due, "Delivery {} is due now.\n", options, console);
}

}  // namespace postrider::cli
