#pragma once
/// \file
/// What `erase` selects, and what it reports for each kind of data.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <postrider/event.hpp>

namespace postrider::maintenance {

/// All conditions that are set must hold.
struct ErasureFilter {
  /// It also selects the jobs and sagas that have this aggregate as their cause.
  std::optional<Aggregate> aggregate;
  std::optional<Timestamp> before;  ///< The data was written at or before this time.
  std::string type;
  std::string text;          ///< The payload or a header contains it.
  std::string escaped_text;  ///< The same as it stands in JSON that is limited to ASCII, or empty.

  [[nodiscard]] std::string cause() const {
    return aggregate ? aggregate->type + '/' + aggregate->id : std::string();
  }
  [[nodiscard]] bool finds_text_in(const std::string& content) const {
    return content.find(text) != std::string::npos ||
           (!escaped_text.empty() && content.find(escaped_text) != std::string::npos);
  }
};

/// A count, with the names of the first few items.
class NamedCount {
 public:
  static constexpr std::size_t max_names = 10;

  void add(std::string name) {
    ++count_;
    if (names_.size() < max_names) names_.push_back(std::move(name));
  }
  void add(const NamedCount& more) {
    const auto sum = count_ + more.count_;
    for (const auto& name : more.names_)
      add(name);
    count_ = sum;
  }
  [[nodiscard]] std::int64_t count() const { return count_; }
  [[nodiscard]] const std::vector<std::string>& names() const { return names_; }

 private:
  std::int64_t count_ = 0;
  std::vector<std::string> names_;
};

struct ErasureCounts {
  NamedCount erased;
  NamedCount left;  ///< These are selected, but their data is still needed.
};

}  // namespace postrider::maintenance
