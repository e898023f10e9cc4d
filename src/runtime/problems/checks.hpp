#pragma once
/// \file
/// The rows of `postrider check`, each of which compares the worst measurement with a limit.

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <postrider/clock.hpp>

namespace postrider::runtime {

struct Check {
  std::string name;
  std::optional<std::int64_t> found;  ///< It is empty if nothing waits.
  std::int64_t allowed = 0;
  bool is_age = false;  ///< Both numbers are milliseconds.

  [[nodiscard]] bool is_exceeded() const { return found > allowed; }
};

/// The rows are in the order of their first measurement.
class Checks {
 public:
  /// Both record a measurement in the row `name`, and return whether it exceeds `limit`.
  bool measure(const std::string& name, std::int64_t count, std::int64_t limit) {
    return record({name, count, limit, false});
  }
  bool measure(const std::string& name, std::optional<milliseconds> age, milliseconds limit) {
    return record({name, age.transform(&count_ms), limit.count(), true});
  }

  [[nodiscard]] const std::vector<Check>& rows() const { return rows_; }
  [[nodiscard]] bool are_exceeded() const {
    return std::ranges::any_of(rows_, &Check::is_exceeded);
  }

 private:
  static std::int64_t count_ms(milliseconds age) { return age.count(); }

  bool record(const Check& measured) {
    const auto row = std::ranges::find(rows_, measured.name, &Check::name);
    if (row == rows_.end()) {
      rows_.push_back(measured);
    } else {
      row->found = std::max(row->found, measured.found);
    }
    return measured.is_exceeded();
  }

  std::vector<Check> rows_;
};

}  // namespace postrider::runtime
