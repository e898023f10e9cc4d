#pragma once
/// \file
/// Finds the attempts that the database lists for a worker, and that the worker does not hold.
///
/// A promoted replica may have seen a job start but not end, and the response to a fetch may be
/// lost. Nobody would end such an attempt before its deadline, because its worker is alive.
///
/// A heartbeat also sees the jobs of a fetch whose response is still on its way. So an attempt is
/// a stray only once the calls that could bring it have been answered without it.

#include <map>
#include <set>
#include <utility>
#include <vector>

#include <postrider/ids.hpp>

namespace postrider::core {

class StrayAttempts {
 public:
  /// Takes the attempts that a heartbeat has found, and that the worker does not hold.
  void on_heartbeat(const std::set<DispatchId>& unheld) {
    std::erase_if(suspects_, [&](const auto& entry) { return !unheld.contains(entry.first); });
    for (const auto& dispatch : unheld)
      suspects_.try_emplace(dispatch);
    // The last heartbeat may have been sent while these were running.
    for (const auto& dispatch : std::exchange(refused_, {}))
      suspects_[dispatch].is_refused = true;
  }

  /// Each flag tells that no call of its kind is open or in doubt at this moment.
  void on_calls(bool fetches_are_answered, bool starts_are_answered) {
    for (auto& [dispatch, suspect] : suspects_) {
      suspect.awaits_fetch &= !fetches_are_answered;
      suspect.awaits_start &= !starts_are_answered;
    }
  }

  void on_received(const DispatchId& dispatch) { suspects_.erase(dispatch); }

  /// The database has refused the attempt's result. A release uses no attempt, and would repeat the
  /// job forever, so it is left to its deadline.
  void on_refused(const DispatchId& dispatch) { refused_.push_back(dispatch); }

  [[nodiscard]] std::vector<DispatchId> strays() const {
    std::vector<DispatchId> found;
    for (const auto& [dispatch, suspect] : suspects_) {
      if (!suspect.awaits_fetch && !suspect.awaits_start && !suspect.is_refused)
        found.push_back(dispatch);
    }
    return found;
  }

  /// Forgets one of `strays`. Returns false if the worker has received it meanwhile.
  [[nodiscard]] bool take(const DispatchId& dispatch) { return suspects_.erase(dispatch) > 0; }

 private:
  struct Suspect {
    bool awaits_fetch = true;
    bool awaits_start = true;
    bool is_refused = false;
  };

  std::map<DispatchId, Suspect> suspects_;
  std::vector<DispatchId> refused_;  // since the last heartbeat
};

}  // namespace postrider::core
