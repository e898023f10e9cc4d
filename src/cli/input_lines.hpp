#pragma once
/// \file
/// Reads the lines of JSON Lines input, one at a time.

#include <cstdint>
#include <istream>
#include <optional>
#include <string>
#include <string_view>

#include <postrider/result.hpp>

namespace postrider::cli {

/// Returns `text` without a UTF-8 byte order mark at its start.
[[nodiscard]] std::string_view without_byte_order_mark(std::string_view text);

class InputLines {
 public:
  /// Borrows `input`. A line may have `max_bytes`, not counting a byte order mark and its end.
  InputLines(std::istream& input, std::size_t max_bytes);

  /// Returns the next line that is not blank, or nothing at the end of the input. The line has no
  /// byte order mark and no CR or LF at its end, and is valid until the next call.
  /// Errors: `limit_exceeded` for a longer line, and `storage_failed`.
  [[nodiscard]] Result<std::optional<std::string_view>> next();

  /// The number of the line that `next` has returned or refused, counted from 1.
  [[nodiscard]] std::int64_t number() const { return number_; }

 private:
  std::istream& input_;
  std::size_t max_bytes_;
  std::string buffer_;
  std::int64_t number_ = 0;
};

}  // namespace postrider::cli
