#include "core/relay/store_turns.hpp"

#include <array>

namespace postrider::core {

void StoreTurns::offer(bool awaits_held, const std::function<bool(StoreNeed)>& serve) {
  if (pass_.open_call() != StoreCall::none) return;
  using enum StoreNeed;
  struct Place {
    StoreNeed need;
    bool applies = true;
  };
  const bool is_loop = pass_.is_loop();
  const bool repeats_commit = commits_.is_open();
  const bool is_polling = due_.is_in_round();  // A round of polls is not interrupted.
  const auto places = std::to_array<Place>({
      // A lease that runs out stops all sending, and the next owner counts a crash.
      {leases},
      // While the database refuses a commit, reading would only add to what has to be committed.
      {backoff},
      // A drain never leaves the store idle, and a successor would have to pass all of it again.
      {overdue_position, is_loop && !repeats_commit},
      // A drain always has uncommitted results, so retries would wait for its end.
      {overdue_deliveries, is_loop && !repeats_commit},
      // An ordinary poll finds the same long lane at the front again, and leaves out paused routes.
      {hidden_deliveries, !repeats_commit},
      // Reading and committing alternate, so that one batch leaves while the last is committed.
      {new_events, is_turn_of_new_ && !repeats_commit && !is_polling && !awaits_held},
      // The same holds for a route that is behind, which would otherwise never catch up.
      {owed_events, is_turn_of_owed_ && !is_polling},
      // Whatever is sent and not committed is repeated after a crash.
      {commit},
      // Held events are older than any that the other reads return.
      {held_events},
      // On each lane, stored deliveries come before the events that have no row.
      {deliveries},
      // A single pass reads only once, and its new events can be sent only behind the owed ones.
      {owed_events, !is_loop && !is_polling},
      // In a loop, the routes that keep up do not wait for the backlog of another.
      {new_events},
      // That backlog gets all the time that is left.
      {owed_events, !is_polling},
      // Nobody waits for the position. It only shortens the next owner's reading.
      {position},
  });
  for (const auto& [need, applies] : places) {
    if (!applies || !serve(need)) continue;
    if (need == owed_events) is_turn_of_owed_ = false;
    return;
  }
}

}  // namespace postrider::core
