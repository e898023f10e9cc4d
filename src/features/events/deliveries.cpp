#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/given.hpp"
#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "features/common/time_window.hpp"
#include "features/events/commands.hpp"
#include "features/events/delivery_view.hpp"
#include "features/events/incident_view.hpp"
#include "features/events/pending_delivery.hpp"

namespace postrider::cli {
namespace {

Result<DeliveryFilter> filter_of(const DeliveriesOptions& options) {
  DeliveryFilter filter;
  filter.route = if_given(options.route);
  if (!options.status.empty()) filter.status = parse_delivery_status(options.status);
  filter.due = options.due;
  filter.history = options.history;
  filter.limit = static_cast<std::size_t>(options.limit);
  if (!options.aggregate.empty()) {
    auto aggregate = aggregate_of(options.aggregate);
    if (!aggregate) return aggregate.error();
    filter.aggregate = std::move(aggregate).value();
  }
  if (!options.event.empty()) {
    const auto id = id_of(options.event, "an event");
    if (!id) return id.error();
    filter.event = EventId(*id);
  }
  if (!options.after.empty()) {
    const auto id = id_of(options.after, "a delivery");
    if (!id) return id.error();
    filter.after = DeliveryId(*id);
  }
  return filter;
}

std::string page_json(const DeliveryPage& page) {
  nlohmann::ordered_json json;
  json["deliveries"] = deliveries_json(page.deliveries);
  json["next"] = page.next ? nlohmann::ordered_json(page.next->value().to_string())
                           : nlohmann::ordered_json(nullptr);
  return printed(json);
}

ExitCode run_pending_change(inspect::PendingChange change, fmt::format_string<std::string> done,
                            const Call<DeliveriesOptions>& options, Console& console) {
  const auto& chosen = options.flags;
  const auto id = id_of(chosen.id, "a delivery");
  if (!id) return console.fail(options.command, id.error());
  Session session(options.database);
  if (const auto failed = session.open(Needs::store, console)) return *failed;
  const Operator who{operator_name(chosen.operator_name), chosen.reason};
  const auto changed = inspect::change_pending(*session.backend().saga_store(), DeliveryId(*id),
                                               change, who, session.deadline());
  if (!changed) return console.fail(options.command, changed.error());
  console.print(fmt::format(done, id->to_string()));
  return ExitCode::ok;
}

}  // namespace

ExitCode run_deliveries(const Call<DeliveriesOptions>& options, Console& console) {
  const auto filter = filter_of(options.flags);
  if (!filter) return console.fail("deliveries", filter.error());
  Session session(options.database);
  if (const auto failed = session.open(Needs::store, console)) return *failed;
  auto tables = tables_of(session);
  const auto window = time_window_of(options.flags.since, options.flags.until, tables);
  if (!window) return console.fail("deliveries", window.error());
  const auto operations = session.backend().operations();
  const auto page =
      page_in_window(*window, &DeliveryPage::deliveries, *filter, [&](const DeliveryFilter& next) {
        return operations->deliveries(next, std::nullopt, session.deadline());
      });
  if (!page) return console.fail("deliveries", page.error());
  if (options.flags.json) {
    console.print(page_json(*page));
    return ExitCode::ok;
  }
  if (!page->deliveries.empty()) console.print(deliveries_text(page->deliveries, console));
  if (page->deliveries.empty() && !page->next) console.print("No deliveries match.\n");
  if (page->next) {
    console.note(fmt::format("{}For the next page, use --after {}.\n",
                             page->deliveries.size() == filter->limit || !window->is_open()
                                 ? ""
                                 : fmt::format("{} deliveries were scanned. ", most_examined),
                             page->next->value().to_string()));
  }
  return ExitCode::ok;
}

ExitCode run_deliveries_show(const Call<DeliveriesOptions>& options, Console& console) {
  const auto id = id_of(options.flags.id, "a delivery");
  if (!id) return console.fail("deliveries show", id.error());
  Session session(options.database);
  if (const auto failed = session.open(Needs::store, console)) return *failed;
  DeliveryFilter filter;
  filter.id = DeliveryId(*id);
  const auto page =
      session.backend().operations()->deliveries(filter, std::nullopt, session.deadline());
  if (!page) return console.fail("deliveries show", page.error());
  if (page->deliveries.empty()) {
    console.complain("deliveries show",
                     "there is no such delivery. A delivery that succeeds at the first attempt is "
                     "not stored by default. `postrider deliveries` lists the stored ones.");
    return ExitCode::data;
  }
  const auto& delivery = page->deliveries.front();
  const auto reasons = Inspection(session).reasons_of(delivery);
  if (!reasons) return console.fail("deliveries show", reasons.error());
  auto json = delivery_json(delivery);
  json["reasons"] = reasons_json(*reasons);
  console.print(options.flags.json ? printed(json)
                                   : delivery_text(delivery, console) + reasons_text(*reasons));
  return ExitCode::ok;
}

ExitCode run_deliveries_discard(const Call<DeliveriesOptions>& options, Console& console) {
  return run_pending_change(
      inspect::PendingChange::discard,
      "Discarded delivery {}. A relay that is sending it now may still deliver it.\n", options,
      console);
}

ExitCode run_deliveries_retry(const Call<DeliveriesOptions>& options, Console& console) {
  return run_pending_change(inspect::PendingChange::make_due, "Delivery {} is due now.\n", options,
                            console);
}

}  // namespace postrider::cli
