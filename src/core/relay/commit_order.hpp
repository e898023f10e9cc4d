#pragma once
/// \file
/// Lets an event into a commit only with or after the earlier ones of its ordering key.
///
/// An earlier event may still be undecided on another route. If its successor were committed first,
/// a worker would start the successor's job first, and a route that is owed both would send it
/// first.

#include <algorithm>
#include <deque>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "core/relay/relay_items.hpp"

namespace postrider::core {

class CommitOrder {
 public:
  [[nodiscard]] bool empty() const { return keys_.empty(); }

  /// Entries may join in any order, and more than once.
  void join(EntryId entry, std::string key) {
    auto& line = lines_[key];
    const auto place = std::lower_bound(line.begin(), line.end(), entry);
    if (place != line.end() && *place == entry) return;
    line.insert(place, entry);
    keys_[entry].push_back(std::move(key));
  }

  [[nodiscard]] bool must_wait(EntryId entry) const {
    if (keys_.empty() || !keys_.contains(entry)) return false;
    return std::ranges::any_of(
        keys_.at(entry), [&](const std::string& key) { return lines_.at(key).front() != entry; });
  }

  /// Removes the entry, and appends those that may have waited for it to `freed`.
  void leave(EntryId entry, std::deque<EntryId>& freed) {
    if (keys_.empty()) return;
    const auto keys = keys_.extract(entry);
    if (!keys) return;
    for (const auto& key : keys.mapped()) {
      auto& line = lines_.at(key);
      line.erase(std::lower_bound(line.begin(), line.end(), entry));
      if (line.empty()) {
        lines_.erase(key);
      } else {
        freed.push_back(line.front());
      }
    }
  }

 private:
  std::unordered_map<std::string, std::vector<EntryId>> lines_;  // each in ascending order
  std::unordered_map<EntryId, std::vector<std::string>> keys_;
};

}  // namespace postrider::core
