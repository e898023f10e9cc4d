#include "features/events/pending_delivery.hpp"

#include <fmt/format.h>

#include "features/common/statements.hpp"
#include "features/routes/health_report.hpp"

namespace postrider::inspect {
namespace {

Error change_refused(std::string message, ErrorCode code = ErrorCode::invalid_argument) {
  return {code, Disposition::reject, std::move(message), "inspect", ""};
}

Result<void> check_pending(SqlSession& session, const std::string& id, PendingChange change,
                           Timestamp now) {
  const auto found = maintenance::run(session, "deliveries_state", {{":id", id}},
                                      {SqlType::text, SqlType::text, SqlType::time});
  if (!found) return found.error();
  if (found->rows.empty()) {
    return change_refused("there is no such delivery. `postrider deliveries` lists them.",
                          ErrorCode::not_found);
  }
  const auto& row = found->rows.front();
  const auto status = maintenance::text_of(row[0]);
  const bool discards = change == PendingChange::discard;
  if (status == "failed") {
    return change_refused(fmt::format("this is a dead letter. Run `postrider dead {} {}`.",
                                      discards ? "discard" : "retry", id));
  }
  if (status == "held") {
    return change_refused(
        "no route matches this event. Add a route, or set relay.unrouted = \"discard\".");
  }
  if (maintenance::text_of(row[1]) == "job") {
    return change_refused(
        fmt::format("this is a job. Use `postrider job {}`.", discards ? "cancel" : "reschedule"));
  }
  if (status != "pending") {
    return change_refused(
        fmt::format("the delivery is {}, and only a pending one can be changed.", status));
  }
  const auto available_at = maintenance::nullable<Timestamp>(row[2]).value_or(now);
  if (discards || available_at <= now) return {};
  return change_refused(
      fmt::format("the application has delayed the event until {}. Wait, or discard the delivery.",
                  time_in_words(available_at)));
}

}  // namespace

Result<void> change_pending(SagaStore& database, const DeliveryId& id, PendingChange change,
                            const Operator& who, Deadline deadline) {
  const auto id_text = id.value().to_string();
  const bool discards = change == PendingChange::discard;
  return database.transact(deadline, [&](const SagaTransaction& open) -> Result<void> {
    auto& session = open.session();
    // With these locks, no relay can settle the delivery between the check and the change.
    if (auto locked = maintenance::run(session, "partitions_lock"); !locked) return locked.error();
    const auto now = maintenance::database_time(session);
    if (!now) return now.error();
    if (auto checked = check_pending(session, id_text, change, *now); !checked) return checked;
    const auto changed =
        maintenance::run(session, discards ? "deliveries_discard_pending" : "deliveries_make_due",
                         {{":now", *now}, {":id", id_text}});
    if (!changed) return changed.error();
    if (auto bumped = maintenance::run(session, "partitions_bump"); !bumped) return bumped.error();
    return maintenance::write_audit(session, who, discards ? "delivery_discard" : "delivery_retry",
                                    id_text, "");
  });
}

}  // namespace postrider::inspect
