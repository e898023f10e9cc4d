#include "cli/input_lines.hpp"

#include <fmt/format.h>

#include "config/typed_text.hpp"

namespace postrider::cli {

std::string_view without_byte_order_mark(std::string_view text) {
  const auto mark = config::utf8_byte_order_mark;
  return text.starts_with(mark) ? text.substr(mark.size()) : text;
}

// The buffer has room for a byte order mark, a CR, and the zero byte that getline appends.
InputLines::InputLines(std::istream& input, std::size_t max_bytes)
    : input_(input),
      max_bytes_(max_bytes),
      buffer_(max_bytes + config::utf8_byte_order_mark.size() + 2, '\0') {}

Result<std::optional<std::string_view>> InputLines::next() {
  while (!input_.eof()) {
    ++number_;
    input_.getline(buffer_.data(), std::ssize(buffer_));
    const bool has_stopped = input_.fail() && !input_.eof();
    if (input_.bad() || (has_stopped && input_.gcount() == 0)) {
      return Error{ErrorCode::storage_failed, Disposition::reject,
                   "the input cannot be read. Check its path and permissions.", "cli", ""};
    }
    const auto size = static_cast<std::size_t>(input_.gcount() - (input_.good() ? 1 : 0));
    auto line = without_byte_order_mark({buffer_.data(), size});
    if (line.ends_with('\r')) line.remove_suffix(1);
    if (has_stopped || line.size() > max_bytes_) {
      return Error{ErrorCode::limit_exceeded, Disposition::reject,
                   fmt::format("it is longer than {} bytes. Store the content elsewhere and send "
                               "a reference to it.",
                               max_bytes_),
                   "cli", ""};
    }
    if (!config::trimmed(line).empty()) return std::optional(line);
  }
  return std::optional<std::string_view>();
}

}  // namespace postrider::cli
