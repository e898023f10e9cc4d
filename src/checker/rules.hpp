#pragma once
/// \file
/// Everything that the checker can find, and which guarantee of docs/start/guarantees.md it breaks.

#include <functional>
#include <string>
#include <string_view>

namespace postrider::checker {

struct Rule {
  std::string_view guarantee;
  std::string_view code;  ///< stable: scripts may match it
  std::string_view fix = "Keep the history and the logs, and report this as a defect.";
};

/// Is told of each violation. `what` is a clause that names the events or rows.
using Report = std::function<void(const Rule& rule, std::string what)>;

namespace rules {

// Of what happened.
inline constexpr Rule lost{"G2", "lost"};
inline constexpr Rule phantom{"G3", "phantom"};
inline constexpr Rule out_of_order{"G4", "out_of_order"};
inline constexpr Rule sent_out_of_turn{"G5", "sent_out_of_turn"};
inline constexpr Rule final_changed{"G7", "final_changed"};
inline constexpr Rule unfenced{"G8", "unfenced"};
inline constexpr Rule sent_without_lease{"G9", "sent_without_lease"};
inline constexpr Rule attempts_miscounted{"G10", "attempts_miscounted"};
inline constexpr Rule too_early{"G11", "too_early"};
inline constexpr Rule dispatch_reused{"G13", "dispatch_reused"};
inline constexpr Rule purged_too_soon{"G21", "purged_too_soon"};
inline constexpr Rule bytes_changed{"G24", "bytes_changed"};

// Of the tables.
inline constexpr Rule event_passed_over{
    "G2", "event_passed_over",
    "Stop the relays, clear the partition's read mark, and start them again."};
inline constexpr Rule position_ahead{"G2", "position_ahead",
                                     "Stop the writers and raise the sequence above the position."};
inline constexpr Rule mark_unreadable{
    "G2", "mark_unreadable",
    "Stop the relays, clear the partition's read mark, and start them again."};
inline constexpr Rule partition_missing{
    "G2", "partition_missing",
    "Stop the relays and insert the missing row into outbox_partitions."};
inline constexpr Rule held_but_routed{
    "G2", "held_but_routed",
    "Write the event again if it has not arrived, then delete the held row."};
inline constexpr Rule delivery_before_routing{
    "G2", "delivery_before_routing",
    "Expect duplicates. Restore events and deliveries from the same backup."};
inline constexpr Rule wrong_event{
    "G3", "wrong_event", "Pause the route. Restore events and deliveries from the same backup."};
inline constexpr Rule wrong_slot{
    "G4", "wrong_slot", "Find who bypasses the triggers of outbox_events; run `postrider doctor`."};
inline constexpr Rule head_overtaken{
    "G5", "head_overtaken",
    "Check the receiver's state of this aggregate before the earlier event is sent."};
inline constexpr Rule attempt_after_end{
    "G7", "attempt_after_end",
    "Find who updates outbox_deliveries, or whether the database's clock was set back."};
inline constexpr Rule too_many_attempts{
    "G10", "too_many_attempts",
    "Correct the row and restore the constraint or trigger that checks attempts."};
inline constexpr Rule lock_without_saga{"G18", "lock_without_saga",
                                        "Delete the row from saga_locks."};
inline constexpr Rule delivery_without_event{
    "G21", "delivery_without_event",
    "Restore the event or delete the delivery. Clean up with `postrider purge` only."};
inline constexpr Rule owed_without_event{
    "G21", "owed_without_event",
    "Restore all tables from the same backup. Otherwise the relay skips the missing events."};
inline constexpr Rule generations_broken{"G26", "generations_broken",
                                         "Make the latest generation, and only that one, current."};
inline constexpr Rule lease_far_ahead{
    "G30", "lease_far_ahead",
    "Check the database's clock. The next relay takes the partition over."};

}  // namespace rules
}  // namespace postrider::checker
