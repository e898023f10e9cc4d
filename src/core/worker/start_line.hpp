#pragma once
/// \file
/// The attempts that a handler has been given and has not begun, and how many more it may get.
///
/// Each queue has a *lead*, which is the most attempts that may stand in its line. An attempt that
/// begins promptly raises the lead by one, and one that had to wait lowers it. So the line holds
/// about `prompt` of work: many short jobs, but only `least_lead` long ones.
///
///   handed over ─▶ in line ─▶ started or ended
///                   │   ▲────────┘ (it waits after all)
///                   └─▶ recalled, and still in line until the handler answers
///
/// An attempt that waits for long is recalled. Another worker can then start it, and this one
/// fetches the front of the queue again, where a more urgent job may have arrived.

#include <cstddef>
#include <functional>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/ids.hpp>

namespace postrider::core {

class StartLine {
 public:
  static constexpr std::size_t least_lead = 4;
  static constexpr milliseconds prompt{100};
  /// How long the first `least_lead` attempts of a line may wait, and how long the others may.
  static constexpr milliseconds patience{3000};
  static constexpr milliseconds surplus_patience{500};
  /// The line of the tasks from a broker. They would return to its end, so only a stop recalls
  /// them.
  static constexpr std::string_view broker_line = "@broker";

  /// Does nothing if the attempt is in line already.
  void enter(const DispatchId& dispatch, std::string_view queue, Instant now);
  /// The attempt has begun or ended. Returns how long it has waited, if it was in line.
  std::optional<Instant::duration> leave(const DispatchId& dispatch, Instant now);

  [[nodiscard]] bool contains(const DispatchId& dispatch) const {
    return places_.contains(dispatch);
  }
  [[nodiscard]] std::size_t size() const noexcept { return places_.size(); }
  /// How many jobs of this queue may be fetched now.
  [[nodiscard]] std::size_t room(std::string_view queue) const;

  /// Returns the attempts that are to be recalled now, each of them once. With `all`, none may
  /// wait.
  [[nodiscard]] std::vector<DispatchId> take_recalls(Instant now, bool all);
  [[nodiscard]] std::optional<Instant> next_recall() const;

 private:
  struct Entry {
    DispatchId dispatch;
    Instant since;
  };
  struct Line {
    std::list<Entry> waiting;  // oldest first
    std::size_t recalled = 0;
    std::size_t lead = least_lead;
    std::size_t used = 0;  // its length after the latest arrival
    [[nodiscard]] std::size_t size() const noexcept { return waiting.size() + recalled; }
  };
  struct Place {
    Line* line = nullptr;
    Instant since;
    std::optional<std::list<Entry>::iterator> entry;  // none once it is recalled
  };

  [[nodiscard]] static milliseconds patience_at(std::size_t position) {
    return position < least_lead ? patience : surplus_patience;
  }

  std::map<std::string, Line, std::less<>> lines_;  // bounded by the worker's queues
  std::map<DispatchId, Place> places_;
};

}  // namespace postrider::core
